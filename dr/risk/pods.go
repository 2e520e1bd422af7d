package risk

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// SeveralVolumesPage is the address of the advice for applications that use several volumes.
const SeveralVolumesPage = advice.Docs + "use/protect.md#applications-with-several-volumes"

// WarnOfSharedPods warns once if a pod uses several of the volumes. Each image is transferred by itself, so their
// copies can be a whole interval apart.
func WarnOfSharedPods(ctx context.Context, r *run.Runner, sides []*volume.Side) {
	if len(sides) == 0 {
		return
	}
	// The volumes that were protected earlier count too.
	all := slices.Concat(sides, sides[0].Cluster.MarkedSides())
	pods := &corev1.PodList{}
	// A user who may not list pods just doesn't get the warning.
	_ = sides[0].Cluster.Client.List(ctx, pods, client.InNamespace(r.Namespace))
	var found []string
	for _, pod := range pods.Items {
		isUsed := func(s *volume.Side) bool { return s.IsUsedBy(pod) }
		if !slices.ContainsFunc(sides, isUsed) {
			continue
		}
		claims := sets.New[string]()
		for _, s := range volume.Filter(all, isUsed) {
			claims.Insert(s.Claim.Name)
		}
		if claims.Len() > 1 {
			found = append(found, fmt.Sprintf("%s (%s)", r.Label(client.ObjectKeyFromObject(&pod)),
				strings.Join(sets.List(claims), ", ")))
		}
	}
	if len(found) > 0 {
		r.Warn("these pods use several volumes: %s. After a disaster, the data of those volumes can be "+
			"from different times, and may not fit together (%s).", strings.Join(found, ", "), SeveralVolumesPage)
	}
}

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
