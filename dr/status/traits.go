package status

import (
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// traits are what the checks know about one of their messages, so that a Summary never has to read that from its words.
type traits struct {
	// kind is set for a message whose words differ between volumes that have the same cause, such as by a time.
	kind causeKind
	// unreadable is the cluster in which a request has failed.
	unreadable string
	// isAboutTransfers is true for a message about the transfer or the verification of data, neither of which can work
	// from the beginning of a disaster until the resync.
	isAboutTransfers bool
	// needsProtect is true if volume protect is the whole remedy.
	needsProtect bool
}

type causeKind string

const (
	oldCopy          causeKind = "old copy"
	unknownAge       causeKind = "unknown age"
	stuckScheduler   causeKind = "stuck scheduler"
	slowTransfer     causeKind = "slow transfer"
	transferNotBegun causeKind = "transfer not begun"
	outdatedPod      causeKind = "outdated pod"
	missingSet       causeKind = "missing set"
	expendablePoints causeKind = "expendable points"
	sparedPoints     causeKind = "spared points"
	plainRelease     causeKind = "plain release"
	unusedRelease    causeKind = "unused release"
	crampedPoints    causeKind = "points without room to restore"
)

func (s *Status) mark(message string, change func(*traits)) {
	if s.traits == nil {
		s.traits = map[string]traits{}
	}
	found := s.traits[message]
	change(&found)
	s.traits[message] = found
}

func (s *Status) messages() []string { return slices.Concat(s.Problems, s.Unknown, s.Warnings) }

// addAs is add for a message that has a kind.
func (s *Status) addAs(kind causeKind, err error) {
	if !s.add(err) {
		s.mark(err.Error(), func(t *traits) { t.kind = kind })
	}
}

// aboutTransfers runs a check, and sets isAboutTransfers for the messages that it adds.
func (s *Status) aboutTransfers(check func()) {
	earlier := s.messages()
	check()
	for _, message := range s.messages() {
		if !slices.Contains(earlier, message) {
			s.mark(message, func(t *traits) { t.isAboutTransfers = true })
		}
	}
}

// unreadableCluster returns the cluster in which a request has failed, or "" for any other error.
func unreadableCluster(err error) string {
	unreadable, _ := errors.AsType[obstacle.UnreadableError](err)
	return unreadable.Cluster
}
