package advertise_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// askedForPodIP returns the Deployment as the leader writes it, so that admission gives it its pod IP.
func askedForPodIP(d *appsv1.Deployment) *appsv1.Deployment {
	d = d.DeepCopy()
	d.Annotations[v1alpha1.AskedAnnotation] = v1alpha1.AskedForPodIP + " 12:00:00"
	return d
}

func TestAnMDSAdvertisesItsGlobalIPAndNeverWaitsForIt(t *testing.T) {
	const image, older = "rook-clusterset:v2", "rook-clusterset:v1"
	ready := fixture.ReadyExport("242.0.0.10")
	cluster := &inventory.Cluster{
		Namespace: "rook-ceph", Name: "rook-ceph", Settings: settings.Namespace{Types: []rook.Type{rook.MDS}},
	}
	fromRook := fixture.GoldenNamed(t, "cephfs/v1.20.6").In
	// write returns what is stored after a write.
	write := func(t *testing.T, in advertise.Input) (*appsv1.Deployment, reason.Code) {
		t.Helper()
		if in.Stored != nil {
			in.Stored = restarted(in.Stored)
		}
		stored := in.New.DeepCopy()
		if in.Stored != nil && in.New.Annotations[v1alpha1.AskedAnnotation] == "" {
			in.New = asked(in.New, "now")
		}
		d := decide(in)
		require.Contains(t, []admit.Action{admit.Allow, admit.Rewrite}, d.Action, d.Message)
		patch.MustApply(stored, d.Changes)
		return stored, d.Code
	}
	at := func(ip, image string) *appsv1.Deployment {
		stored, code := write(t, advertise.Input{
			New: fromRook, Stored: fromRook, Cluster: cluster, Export: fixture.ReadyExport(ip), Image: image,
		})
		require.Equal(t, reason.Rewritten, code)
		address, _ := rook.Address(stored)
		require.Equal(t, ip, address.String())
		require.Len(t, stored.Spec.Template.Spec.InitContainers, 2)
		return stored
	}
	global := at("242.0.0.10", older)
	mounting := global.DeepCopy()
	mounting.Spec.Template.Spec.InitContainers[1].VolumeMounts = []corev1.VolumeMount{
		{Name: "rook-ceph-log", MountPath: "/log"},
	}
	disabled := *cluster
	disabled.Settings.Types = nil

	for name, c := range map[string]struct {
		facts advertise.Input
		want  *appsv1.Deployment
		code  reason.Code
	}{
		"without a global IP, it keeps its pod IP": {
			advertise.Input{New: fromRook, Stored: fromRook, Cluster: cluster}, fromRook, reason.AddressUnknown,
		},
		"it is created without waiting": {
			advertise.Input{New: fromRook, Cluster: cluster}, fromRook, reason.AddressUnknown,
		},
		"it does so if its CephCluster is unknown": {
			advertise.Input{New: fromRook, Stored: fromRook}, fromRook, reason.AddressUnknown,
		},
		"it gets its pod IP back when the leader asks": {
			advertise.Input{New: askedForPodIP(global), Stored: global, Cluster: cluster, Export: ready},
			askedForPodIP(fromRook), reason.PodIPRestored,
		},
		"an update of Rook gets its address again": {
			advertise.Input{New: fromRook, Stored: global, Cluster: cluster, Export: ready}, global, reason.Rewritten,
		},
		"an update of Rook without the export gets it too": {
			advertise.Input{New: fromRook, Stored: global, Cluster: cluster}, global, reason.AddressKept,
		},
		"it follows its export to another address": {
			advertise.Input{New: global, Stored: global, Cluster: cluster, Export: fixture.ReadyExport("242.0.0.11")},
			at("242.0.0.11", older), reason.Rewritten,
		},
		"it takes its global IP when the leader asks": {
			advertise.Input{New: fromRook, Stored: fromRook, Cluster: cluster, Export: ready},
			at("242.0.0.10", image),
			reason.Rewritten,
		},
		"it gets its pod IP back after its type is disabled": {
			advertise.Input{New: global, Stored: global, Cluster: &disabled, Export: ready},
			fromRook,
			reason.PodIPRestored,
		},
		"one of a type that was never enabled is not changed": {
			advertise.Input{New: fromRook, Stored: fromRook, Cluster: &disabled, Export: ready},
			fromRook,
			reason.NotRookDaemon,
		},
		"its container is created anew from the stored image": {
			advertise.Input{New: fromRook, Stored: mounting, Cluster: cluster, Export: ready}, global, reason.Rewritten,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.facts.Image = image
			stored, code := write(t, c.facts)
			require.Equal(t, c.code, code)
			require.Equal(t, c.want, stored)
		})
	}
}
