package journal

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the rules for what a record says, and for which records stay.

const (
	// maxOfKind is the number of records of each kind that a namespace keeps, apart from the last success.
	maxOfKind       = 10
	maxVolumes      = 32
	maxMessageBytes = 400
	maxNameBytes    = validation.DNS1123SubdomainMaxLength
)

var (
	kinds = []records.OperationKind{
		records.RehearsalKind, records.PlannedFailoverKind, records.ForcedFailoverKind, records.RestoreKind,
		records.FailbackKind,
	}
	// outcomes begin with the one that says the most about why a command hasn't succeeded.
	outcomes = []run.Outcome{run.Failed, run.Refused, run.Stopped, run.Succeeded}
)

// HasSucceeded returns whether all volumes have passed all steps.
func HasSucceeded(op records.Operation) bool { return op.Outcome == string(run.Succeeded) }

// MovesAllWrites returns whether the volumes get their present data, rather than that of an earlier time.
func MovesAllWrites(kind records.OperationKind) bool {
	return kind == records.PlannedFailoverKind || kind == records.FailbackKind
}

// sumUp completes a record with the results of one namespace. commandErr concerns the command as a whole.
func sumUp(op records.Operation, results []run.Result, commandErr error) records.Operation {
	results = slices.SortedStableFunc(slices.Values(results), func(a, b run.Result) int {
		return cmp.Compare(slices.Index(outcomes, a.Outcome), slices.Index(outcomes, b.Outcome))
	})
	worst := results[0]
	op.Namespace, op.Outcome, op.VolumeCount = worst.Namespace, string(worst.Outcome), len(results)
	switch {
	case worst.Outcome == run.Succeeded:
	case worst.Outcome == run.Stopped && commandErr != nil:
		op.Message = commandErr.Error()
	default:
		op.Message = worst.Claim + ": " + worst.Message
	}
	for _, result := range results {
		v := records.OperationVolume{Claim: result.Claim, Outcome: string(result.Outcome)}
		if !MovesAllWrites(op.Kind) {
			v.Data = result.DataTime
		}
		op.Volumes, op.OldestData = append(op.Volumes, v), older(op.OldestData, v.Data)
	}
	return limit(op)
}

func older(a, b *rbd.DataTime) *rbd.DataTime {
	if a == nil || b != nil && b.Time.Before(a.Time) {
		return b
	}
	return a
}

// limit bounds the size of a record, and makes its texts safe to show.
func limit(op records.Operation) records.Operation {
	quote := func(text string, maxBytes int) string { return reason.Shorten(reason.Foreign(text), maxBytes) }
	op.From, op.To = quote(op.From, maxNameBytes), quote(op.To, maxNameBytes)
	op.Message = quote(op.Message, maxMessageBytes)
	op.Volumes = slices.Clone(op.Volumes[:min(len(op.Volumes), maxVolumes)])
	op.VolumeCount = max(op.VolumeCount, len(op.Volumes))
	for i := range op.Volumes {
		v := &op.Volumes[i]
		v.Claim, v.Outcome = quote(v.Claim, maxNameBytes), quote(v.Outcome, maxNameBytes)
	}
	return op
}

// isPlausible rejects a record that no command writes. One from the future would hide all later ones.
func isPlausible(op records.Operation, now time.Time) bool {
	isKnown := slices.Contains(kinds, op.Kind) && slices.Contains(outcomes, run.Outcome(op.Outcome))
	hasValidTimes := !op.Began.IsZero() && op.Ended.Sub(now) < records.MaxClockSkew
	return isKnown && hasValidTimes && len(validation.IsDNS1123Label(op.Namespace)) == 0
}

func prefixOf(kind records.OperationKind, namespace string) string {
	if namespace == "" {
		return string(kind) + "/"
	}
	return string(kind) + "/" + namespace + "/"
}

// surplus returns the keys of the records that don't stay. Each kind has its own limit, so that failovers don't push
// out a rehearsal, and the last success outlasts any number of failures.
func surplus(all map[string]records.Operation, now time.Time) (keys []string) {
	newestFirst := slices.SortedFunc(maps.Keys(all), func(a, b string) int {
		return cmp.Or(all[b].Ended.Compare(all[a].Ended), cmp.Compare(a, b))
	})
	seriesOf := func(key string) string { return prefixOf(all[key].Kind, all[key].Namespace) }
	for _, series := range volume.GroupBy(newestFirst, seriesOf) {
		kept, hasSuccess := 0, false
		for _, key := range series {
			isLastSuccess := HasSucceeded(all[key]) && !hasSuccess
			hasRoom := kept < maxOfKind || isLastSuccess
			if !hasRoom || !isPlausible(all[key], now) {
				keys = append(keys, key)
				continue
			}
			kept, hasSuccess = kept+1, hasSuccess || isLastSuccess
		}
	}
	return keys
}
