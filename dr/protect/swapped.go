package protect

import (
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// areOnlyInSecond returns whether the first cluster has none of the selected PVCs, while the second one has some that
// could be protected. The user has then swapped the contexts.
func areOnlyInSecond(found []*volume.Volume) bool {
	concernsFirst := func(v *volume.Volume) bool { return v.From.HasClaim() || volume.IsProtected(v) }
	isCandidate := func(v *volume.Volume) bool { return v.Protection == volume.Unprotected && v.To.HasClaim() }
	return !slices.ContainsFunc(found, concernsFirst) && slices.ContainsFunc(found, isCandidate)
}

// swappedError returns the refusal for contexts in the wrong order, with the command that has them in the right one.
func (p protector) swappedError(finding, from, to string) error {
	words := []string{"protect", to, from}
	if p.choices.Interval != 0 {
		words = append(words, "--interval", p.choices.Interval.String())
	}
	if p.choices.OnlyProtected {
		words = append(words, "--only-protected")
	}
	return advice.Error{
		Err:     obstacle.Refuse("%s. To mirror them from %s, list that cluster first", finding, to),
		Command: p.Recommend(words...),
	}
}
