package advertise_test

import (
	"encoding/json"
	"net/netip"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// asked returns a copy with this value of the annotation.
func asked(d *appsv1.Deployment, value string) *appsv1.Deployment {
	d = d.DeepCopy()
	metav1.SetMetaDataAnnotation(&d.ObjectMeta, v1alpha1.AskedAnnotation, value)
	return d
}

// restarted returns a copy as kubectl rollout restart writes it.
func restarted(d *appsv1.Deployment) *appsv1.Deployment {
	d = d.DeepCopy()
	metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "now")
	return d
}

// admitted returns the Deployment that is stored after the write.
func admitted(in advertise.Input) *appsv1.Deployment {
	stored := in.New.DeepCopy()
	patch.MustApply(stored, decide(in).Changes)
	return stored
}

func TestOnlyAnIntendedRestartChangesAnAddress(t *testing.T) {
	const global, old, next = "242.0.0.10", "242.0.0.77", v1alpha1.AskedAtNextUpdate
	plain, drifted := osdWith("--foreground"), osdAt(old)
	reordered := osdWith("--cluster-addr=$(ROOK_POD_IP)", "--public-addr", old, "--foreground",
		"--public-bind-addr=$(ROOK_POD_IP)")
	withoutVariable := fixture.Changed(osdWith("--foreground"), func(d *appsv1.Deployment) {
		d.Spec.Template.Spec.Containers[0].Env = nil
	})
	oldMon := fixture.Changed(monAt("10.96.0.1"), func(d *appsv1.Deployment) {
		d.Spec.Template.Spec.Containers[0].Args = []string{"--id=a", "--public-addr=10.96.0.1"}
	})
	for name, c := range map[string]struct {
		written, stored *appsv1.Deployment
		byOperator      bool
		cluster         inventory.Cluster
		// moves is true if the daemon gets its global IP. Otherwise its pod template must not change.
		moves bool
	}{
		"an unchanged OSD without an address":         {written: plain, stored: plain},
		"an unchanged OSD that waits for Rook":        {written: asked(drifted, next), stored: asked(drifted, next)},
		"the leader marks an OSD for the next update": {written: asked(drifted, next), stored: drifted},
		"an admin removes the mark":                   {written: drifted, stored: asked(drifted, next)},
		"an admin replaces a marked OSD":              {written: plain, stored: asked(drifted, next)},
		"Rook changes the stored object": {
			written: asked(drifted, next), stored: asked(drifted, next), byOperator: true,
		},
		"Rook updates a marked OSD while the migration is suspended": {
			written: plain, stored: asked(drifted, next), byOperator: true,
			cluster: inventory.Cluster{Settings: settings.Namespace{MigrationOff: true}},
		},
		"Rook updates an OSD that is not marked": {written: plain, stored: drifted, byOperator: true},
		"Rook updates an OSD without an address": {written: plain, stored: plain, byOperator: true},
		"an old value of the annotation is repeated": {
			written: asked(plain, "by-hand"), stored: asked(plain, "by-hand"),
		},
		"the stored flags have another order":   {written: plain, stored: reordered},
		"the update lacks the variable":         {written: withoutVariable, stored: drifted},
		"only an address flag is added":         {written: osdAt(global), stored: withoutVariable},
		"only an address flag is changed":       {written: osdAt(global), stored: drifted},
		"a mon without the flag for its pod IP": {written: asked(oldMon, "by-hand"), stored: oldMon},
		"the cluster is no longer supported": {
			written: plain, stored: drifted, cluster: inventory.Cluster{CephVersion: "16.2.0"},
		},

		"the leader asks": {written: asked(plain, global+" 12:00"), stored: plain, moves: true},
		"an admin asks for a marked OSD": {
			written: asked(drifted, "by-hand"), stored: asked(drifted, next), moves: true,
		},
		"Rook updates a marked OSD": {written: plain, stored: asked(drifted, next), byOperator: true, moves: true},
		"Rook's own mode sets an address": {
			written: osdAt(global), stored: plain, cluster: inventory.Cluster{NativeMultiCluster: true}, moves: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.cluster.Name = "rook-ceph"
			after := admitted(advertise.Input{
				New: c.written, Stored: c.stored, ByOperator: c.byOperator, Cluster: &c.cluster,
				Export: fixture.ReadyExport(global),
			})
			if c.moves {
				address, _ := rook.Address(after)
				require.Equal(t, global, address.String())
				return
			}
			require.JSONEq(t, templateOf(t, c.stored), templateOf(t, after))
		})
	}
}

func templateOf(t *testing.T, d *appsv1.Deployment) string {
	t.Helper()
	text, err := json.Marshal(d.Spec.Template)
	require.NoError(t, err)
	return string(text)
}

func TestAnUpdateOfRookKeepsThePodOfAnMDS(t *testing.T) {
	enabled := &inventory.Cluster{Name: "rook-ceph", Settings: settings.Namespace{Types: []rook.Type{rook.MDS}}}
	fromRook := fixture.GoldenNamed(t, "cephfs/v1.20.6").In
	global := admitted(advertise.Input{
		New: asked(fromRook, "by-hand"), Stored: fromRook, Cluster: enabled, Export: fixture.ReadyExport("242.0.0.10"),
	})
	for name, c := range map[string]struct {
		change  func(pod *corev1.PodSpec)
		cluster *inventory.Cluster
	}{
		"its export has another address": {func(*corev1.PodSpec) {}, enabled},
		"its type is disabled":           {func(*corev1.PodSpec) {}, &inventory.Cluster{Name: "rook-ceph"}},
		"its init container comes first": {func(pod *corev1.PodSpec) { slices.Reverse(pod.InitContainers) }, enabled},
		"a policy changed its init container": {func(pod *corev1.PodSpec) {
			pod.InitContainers[1].SecurityContext.SeccompProfile = &corev1.SeccompProfile{
				Type: corev1.SeccompProfileTypeRuntimeDefault,
			}
		}, enabled},
	} {
		t.Run(name, func(t *testing.T) {
			stored := global.DeepCopy()
			c.change(&stored.Spec.Template.Spec)
			after := admitted(advertise.Input{
				New: fromRook, Stored: stored, Cluster: c.cluster, Export: fixture.ReadyExport("242.0.0.11"),
				Image: "newer",
			})
			require.Equal(t, stored.Spec.Template, after.Spec.Template)
		})
	}
	t.Run("an admin can change the image of its init container", func(t *testing.T) {
		written := global.DeepCopy()
		written.Spec.Template.Spec.InitContainers[1].Image = "newer"
		after := admitted(
			advertise.Input{New: written, Stored: global, Cluster: enabled, Export: fixture.ReadyExport("242.0.0.10")})
		require.Equal(t, written.Spec.Template, after.Spec.Template)
	})
}

func TestOSDDoesNotTakeARecordedAddressOfAFormerRange(t *testing.T) {
	for inRange, want := range map[string]string{"10.200.1.0/24": "10.200.1.32", "10.200.8.0/24": ""} {
		usePodIP := osdWith("--foreground")
		owner := metav1.GetControllerOf(usePodIP)
		cluster := &inventory.Cluster{
			Namespace: usePodIP.Namespace, Name: owner.Name, UID: owner.UID,
			Provider: inventory.Provider{ChoosesAddresses: true, Range: netip.MustParsePrefix(inRange)},
		}
		address, _ := rook.Address(admitted(advertise.Input{
			New: asked(usePodIP, "now"), Stored: usePodIP, Cluster: cluster, Export: fixture.ReadyExport("10.200.1.32"),
		}))
		require.Equal(t, want, rook.AddressText(address), inRange)
	}
}

func TestRestartThatNobodyAskedForKeepsTheAddress(t *testing.T) {
	plain := osdWith("--foreground")
	for name, c := range map[string]struct {
		written, stored *appsv1.Deployment
		settings        settings.Namespace
		want            string
	}{
		"an OSD at its pod IP":           {written: restarted(plain), stored: plain},
		"the write has an address":       {written: restarted(osdAt("242.0.0.10")), stored: plain},
		"an OSD at another global IP":    {written: restarted(plain), stored: osdAt("242.0.0.77"), want: "242.0.0.77"},
		"an admin restarts a marked OSD": {written: restarted(plain), stored: asked(plain, v1alpha1.AskedAtNextUpdate)},
		"during a rollback": {
			written: restarted(plain), stored: osdAt("242.0.0.10"), settings: settings.Namespace{Rollback: true},
			want: "242.0.0.10",
		},
	} {
		t.Run(name, func(t *testing.T) {
			after := admitted(advertise.Input{
				New: c.written, Stored: c.stored, Cluster: &inventory.Cluster{Name: "rook-ceph", Settings: c.settings},
				Export: fixture.ReadyExport("242.0.0.10"),
			})
			address, _ := rook.Address(after)
			require.Equal(t, c.want, rook.AddressText(address))
			require.Equal(t, c.written.Spec.Template.Annotations, after.Spec.Template.Annotations)
		})
	}
}
