package volume

import (
	"errors"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// mergeErrors says each cause once. Volumes that have the same error share a message, and a toolbox that can't be used
// is reported without the volumes and the pools that follow from it.
func mergeErrors(errs []error) []error {
	var causes []error
	labels := map[string][]string{}
	for _, err := range errs {
		label, cause := causeOf(err)
		known, isKnown := labels[cause.Error()]
		if !isKnown {
			causes = append(causes, cause)
		}
		labels[cause.Error()] = append(known, label...)
	}
	for i, cause := range causes {
		if affected := labels[cause.Error()]; len(affected) > 0 {
			causes[i] = fmt.Errorf("%s: %w", volume.ListLabels(affected), cause)
		}
	}
	return causes
}

// causeOf splits an error into the label of its volume, if that is worth naming, and its cause.
func causeOf(err error) (label []string, cause error) {
	unreadable, isUnreadable := errors.AsType[obstacle.UnreadableError](err)
	if isUnreadable && errors.Is(unreadable, toolbox.ErrMissing) {
		// The request that has failed doesn't matter.
		if reason := errors.Unwrap(unreadable.Err); reason != nil {
			return nil, fmt.Errorf("ask Ceph in %s: %w", unreadable.Cluster, reason)
		}
	}
	//nolint:errorlint // A wrapped Failure is part of another message.
	if failure, isOfVolume := err.(volume.Failure); isOfVolume {
		return []string{failure.Volume.Label}, failure.Err
	}
	return nil, err
}
