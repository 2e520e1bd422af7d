package risk

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WarnOfUserIDs warns once for each namespace whose pods would run as another user in the other cluster.
func WarnOfUserIDs[V volume.Item](ctx context.Context, r *run.Runner, volumes []V) {
	var warnings []advice.Warning
	warned := sets.New[string]()
	for _, item := range volumes {
		v := item.GetVolume()
		name := v.Key.Namespace
		if warned.Has(name) || v.From.Cluster.Err != nil || v.To.Cluster.Err != nil {
			continue
		}
		warned.Insert(name)
		// A user who may not list namespaces just doesn't get the warning.
		first, _ := v.From.Cluster.Namespace(ctx, name)
		second, _ := v.To.Cluster.Namespace(ctx, name)
		if keys := pvc.DifferentUserIDs(first, second); len(keys) > 0 {
			warnings = append(warnings, advice.Warning{
				Subject: "namespace " + name,
				Text: fmt.Sprintf("the pods run as different users in %s and %s, so they may not be able to open "+
					"their files after a failover", v.From.Cluster.Name, v.To.Cluster.Name),
				Remedy: fmt.Sprintf("Copy these annotations of the namespace to the standby cluster: %s (%s).",
					strings.Join(keys, ", "), advice.Docs+"set-up/install.md#user-ids-after-a-failover"),
			})
		}
	}
	r.WarnOfAll(warnings)
}
