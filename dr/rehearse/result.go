package rehearse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// conclude says which namespaces are ready, and what comes next.
func (s *site) conclude() {
	var ready []*rehearser
	var volumes []*rehearsedVolume
	var unfinished []string
	for _, n := range s.all {
		wanted := volume.Filter(n.volumes, func(v *rehearsedVolume) bool { return !v.IsSkipped })
		if slices.ContainsFunc(wanted, func(v *rehearsedVolume) bool { return !v.isReady }) {
			unfinished = append(unfinished, n.source)
		} else if len(wanted) > 0 {
			ready, volumes = append(ready, n), append(volumes, wanted...)
		}
	}
	if len(ready) == 0 {
		return
	}
	s.FlushProgress()
	oldest := slices.MinFunc(volumes, func(a, b *rehearsedVolume) int {
		return a.DataTime.Time.Compare(b.DataTime.Time)
	})
	var targets []string
	for _, n := range ready {
		targets = append(targets, n.into)
	}
	s.Announce("The rehearsal is ready, with %s in %s of %s. The oldest data is as of %s.", count(len(volumes), "PVC"),
		describeNamespaces(targets), s.cluster.Name, oldest.DataTime)
	if len(ready) > 1 {
		s.showTargets(ready)
	}
	if len(unfinished) > 0 {
		s.Announce("These namespaces aren't ready, for the reasons below: %s.", strings.Join(unfinished, ", "))
	}
	s.Advise("Deploy your applications there, and check them. When you have stopped them again, run", s.endCommand())
}

// showTargets gives the rule for the names, and its exceptions.
func (s *site) showTargets(ready []*rehearser) {
	s.Announce("Each namespace is rehearsed in one with the suffix %s, such as %s.", namespaceSuffix, ready[0].into)
	for _, n := range ready {
		if n.into != n.source+namespaceSuffix {
			s.Announce("Namespace %s has a long name, so it is rehearsed in %s.", n.source, n.into)
		}
	}
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
