package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A namespace is only ready in a cluster if all of its protected PVCs are writable there, whichever of them the command
// has worked on. This file finds the rest, and says what keeps a namespace from being ready.

// restOf returns the protected volumes of a namespace that the command leaves out, and that pods can't use in the
// target cluster. It is safe for concurrent use.
func (h *handover) restOf(ctx context.Context, namespace string) []*volume.Volume {
	h.search.Do(func() { h.rest = h.findRest(ctx) })
	return h.rest[namespace]
}

func (h *handover) findRest(ctx context.Context) map[string][]*volume.Volume {
	others := volume.Filter(run.FindOthers(ctx, h.Runner, h.source, h.target),
		func(v *volume.Volume) bool { return volume.IsProtected(v) && len(h.selected[v.Key.Namespace]) > 0 })
	errs := volume.CallConcurrently(volume.MaxParallel, others, func(v *volume.Volume) (err error) {
		for _, s := range v.Sides() {
			if s.HasPV() {
				err = errors.Join(err, observe.ReadImage(ctx, s))
			}
		}
		return err
	})
	rest := map[string][]*volume.Volume{}
	for i, v := range others {
		if errs[i] != nil || holdsUpNamespace(v.Pair, time.Now()) {
			rest[v.Key.Namespace] = append(rest[v.Key.Namespace], v)
		}
	}
	return rest
}

// holdsUpNamespace returns whether an application would miss the volume in the receiving cluster. An image that a
// forced failover has left behind there is writable, but doesn't have the application's data.
func holdsUpNamespace(p volume.Pair, now time.Time) bool {
	i := p.To.Image
	isUsable := i.IsWritable() && !i.IsHidden && !p.Reversed().IsOutdated()
	return !isUsable && p.FindRelease(now) == nil
}

// remedy says how the rest of a namespace gets to the target cluster. The words introduce the command.
type remedy func(namespace string, rest []*volume.Volume) (words string, _ advice.Command)

// conclude has to be called after the last volume. It names what each namespace still lacks, and fails the command if
// the user has selected that.
func (h *handover) conclude(ctx context.Context, advise remedy) {
	h.flush()
	for _, namespace := range slices.Sorted(maps.Keys(h.selected)) {
		ready := h.ready[namespace]
		unfinished := h.unfinished(namespace, ready)
		if h.DryRun {
			unfinished = volume.Filter(unfinished, func(v *volume.Volume) bool { return !v.IsActive() })
		}
		// If nothing has moved, the errors say all that there is to say.
		hasMoved := len(unfinished) < len(h.selected[namespace]) && ctx.Err() == nil
		var rest []*volume.Volume
		if hasMoved {
			rest = h.restOf(ctx, namespace)
		}
		if len(unfinished) > 0 || len(rest) > 0 || !hasMoved {
			h.Unready = append(h.Unready, namespace)
		}
		if hasMoved && len(unfinished) > 0 {
			h.Warn("%s. Deal with their errors, and run the command again", h.describeLack(namespace, unfinished))
		}
		if len(rest) > 0 {
			h.reportRest(namespace, rest, advise)
		}
	}
}

func (h *handover) describeLack(namespace string, lacking []*volume.Volume) string {
	verb := "isn't"
	if h.DryRun {
		verb = "wouldn't be"
	}
	return fmt.Sprintf("namespace %s %s ready in %s without these PVCs: %s", namespace, verb, h.target.Name,
		volume.ListClaims(claimsOf(lacking), h.Verbose))
}

func (h *handover) reportRest(namespace string, rest []*volume.Volume, advise remedy) {
	text := h.describeLack(namespace, rest)
	words, command := advise(namespace, rest)
	isSelected := func(v *volume.Volume) bool {
		return h.SelectsVolume(&v.From.Volume) || h.SelectsVolume(&v.To.Volume)
	}
	if slices.ContainsFunc(rest, isSelected) {
		h.RecordError(advice.Error{Err: obstacle.Refuse("%s. %s", text, words), Command: command})
		return
	}
	h.WarnOfAll([]advice.Warning{{Text: text, Remedy: words, Command: command}})
}

// adviseMove is the remedy while both clusters work.
func (h *handover) adviseMove(namespace string, rest []*volume.Volume) (string, advice.Command) {
	from, to := h.source.Name, h.target.Name
	isTakenOver := func(v *volume.Volume) bool { return v.From.Image.IsPrimary() && v.From.LastForcedFailover() != nil }
	withoutStandby := volume.Filter(rest, func(v *volume.Volume) bool { return !v.To.HasPV() })
	switch {
	case slices.ContainsFunc(rest, isTakenOver):
		return "To move them, run", advice.Volume("failback", to, from, "-n", namespace, "--all")
	case len(withoutStandby) > 0:
		return "Before volume failover can move them, give them their copies",
			advice.Volume(slices.Concat([]string{"protect", from, to, "-n", namespace}, claimsOf(withoutStandby))...)
	}
	caution := pvc.CautionForClaims(claimsOf(rest)...)
	return caution.Before("To move them, stop the applications in " + from + " and run"),
		advice.Volume("failover", from, to, "-n", namespace, "--all")
}

// adviseForce returns the remedy after a forced failover. It names the PVCs, because the others may be in use by then,
// and mustn't go back to a recovery point again.
func (h *handover) adviseForce(wish state.Wish) remedy {
	return func(namespace string, rest []*volume.Volume) (string, advice.Command) {
		words := slices.Concat([]string{"failover", h.source.Name, h.target.Name, "-n", namespace}, claimsOf(rest),
			[]string{"--force"})
		if !wish.IsNewest() {
			words = append(words, "--as-of", volume.FormatAsOf(wish.AsOf))
		}
		return "To move them, run", advice.Volume(words...)
	}
}

// concludeRestore only lets the user start the application after a restore if its namespace is ready.
func concludeRestore(ctx context.Context, r *run.Runner, home, standby *volume.Inventory) {
	h := newHandover(r)
	h.source, h.target = standby, home
	for namespace, volumes := range h.selected {
		h.ready[namespace] = volume.Destinations(volumes)
	}
	h.conclude(ctx, h.adviseMove)
	if len(r.Unready) > 0 {
		r.Announce("The restored volumes are primary in %s, but these namespaces aren't ready there: %s.", home.Name,
			volume.ListClaims(r.Unready, r.Verbose))
		return
	}
	r.Announce("The volumes are primary in %s, and you can start the application there.", home.Name)
}

func claimsOf(volumes []*volume.Volume) []string {
	var names []string
	for _, v := range volumes {
		names = append(names, v.Key.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
