package risk

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// classRisks has the settings that a mirrored volume should have, and what can happen without each one.
var classRisks = []struct{ setting, risk string }{
	{
		"notrim", "Without the map option notrim, the copy can keep old data in a range " +
			"that the application has zeroed.",
	},
	{
		"noshare", "Without the map option noshare, a snapshot during a short outage of " +
			"a node can make all RBD volumes on that node fail.",
	},
	{
		"exclusive-lock", "Without the image feature exclusive-lock, a write during a short outage " +
			"of a node can be missing from the copy.",
	},
}

// maxNamedVolumes limits the volumes that a warning about a StorageClass names.
const maxNamedVolumes = 10

// missingSettings returns the settings of classRisks that a side lacks, as far as it has been read.
func missingSettings(s *volume.Side) []string {
	var missing []string
	if options, isKernel := pvc.MapOptions(s.PV); isKernel {
		isMissing := func(option string) bool { return !slices.Contains(options, option) }
		missing = volume.Filter([]string{"notrim", "noshare"}, isMissing)
	}
	// A copy gets the features of its original with the next snapshot.
	if s.Image.IsWritable() && !slices.Contains(s.Image.Features, "exclusive-lock") {
		missing = append(missing, "exclusive-lock")
	}
	return missing
}

// WarnOfUnsafeClasses warns once for each StorageClass whose volumes lack one of the settings. It looks at the volumes,
// because they keep the settings that their class had when they were created.
func WarnOfUnsafeClasses(r *run.Runner, sides []*volume.Side) {
	byClass := map[string][]*volume.Side{}
	for _, s := range sides {
		if s.PV != nil && s.Cluster.Err == nil && len(missingSettings(s)) > 0 {
			byClass[s.PV.Spec.StorageClassName] = append(byClass[s.PV.Spec.StorageClassName], s)
		}
	}
	var warnings []advice.Warning
	for _, class := range slices.Sorted(maps.Keys(byClass)) {
		warnings = append(warnings, describeUnsafeClass(class, byClass[class]))
	}
	r.WarnOfAll(warnings)
}

func describeUnsafeClass(class string, sides []*volume.Side) advice.Warning {
	volumes := sets.New[string]()
	clusters := sets.New[string]()
	missing := sets.New[string]()
	for _, s := range sides {
		volumes.Insert(s.Owner.Label)
		clusters.Insert(s.Cluster.Name)
		missing.Insert(missingSettings(s)...)
	}
	names := strings.Join(sets.List(volumes)[:min(volumes.Len(), maxNamedVolumes)], ", ")
	if more := volumes.Len() - maxNamedVolumes; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	origin := "of StorageClass " + class
	if class == "" {
		origin = "without a StorageClass"
	}
	var sentences []string
	for _, known := range classRisks {
		if missing.Has(known.setting) {
			sentences = append(sentences, known.risk)
		}
	}
	return advice.Warning{
		Text: fmt.Sprintf("these volumes %s lack settings that mirroring needs in %s: %s.",
			origin, strings.Join(sets.List(clusters), " and "), names),
		Remedy: strings.Join(append(sentences, "You can add these settings to an existing volume without copying "+
			"its data ("+advice.Docs+"use/storage-class.md#convert-an-existing-volume)."), " "),
	}
}
