package run

import (
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Recommend returns another volume command for the same selection. words are its name, its contexts and its flags.
func (r *Runner) Recommend(words ...string) advice.Command {
	return advice.Volume(slices.Concat(words, r.Selection.Arguments())...)
}

// RecommendResync returns the command that discards the selected volumes in one of the two clusters.
func (r *Runner) RecommendResync(discarded, kept string) advice.Command {
	return r.Recommend("resync", discarded, kept, "--discard", discarded)
}
