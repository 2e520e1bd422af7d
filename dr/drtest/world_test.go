package drtest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
)

// The objects are small, so that a copy of a small image takes long enough to be interrupted.
const (
	objectSize  = 4 << 10
	objectCount = 256
)

// hangTimeout only ends a test that hangs.
const hangTimeout = 10 * time.Minute

// content has a label for each object of an image, which is empty for zeros.
type content []string

// ceph is the Ceph cluster of one site: the model, or a real one.
type ceph interface {
	// Run is the toolbox.
	Run(ctx context.Context, stdin []byte, command ...string) ([]byte, error)
	// Call is the script of package rbd.
	Call(ctx context.Context, request rbd.Request) (json.RawMessage, error)
	Read(ctx context.Context, image string) (content, error)
	// Write changes the objects whose entry isn't nil. A late write ignores that the image is demoted, like the kernel.
	Write(ctx context.Context, image string, changes []*string, isLate bool) error
	RestartMirror(ctx context.Context) error
	StopMirror(ctx context.Context) error
	StartMirror(ctx context.Context) error
}

// link is the network between the Ceph clusters.
type link interface {
	Slow(ctx context.Context) error
	Cut(ctx context.Context) error
	Repair(ctx context.Context) error
}

var realReleases = map[string]func(testing.TB) (east, west ceph, between link){}

// world has two sites. Their Kubernetes is a fake client.
type world struct {
	t          testing.TB
	east, west *site
	link       link
	// model is nil with real Ceph.
	model *model
}

type site struct {
	ceph

	t    testing.TB
	name string
	// poolID is the ID of the mirrored pool, which is the same as in package plainceph.
	poolID int
	// admin is the client of the test.
	admin client.WithWatch
	// isDown makes the API server fail, and with it the toolbox.
	isDown atomic.Bool
	// imageFlags are given to rbd create for each volume, unless the volume has the same flag of its own.
	imageFlags []string
	// capacity is that of each new PV. The default is 1Gi, whatever the size of the image is.
	capacity string
	// mapOptions are those of each new PV, unless they are empty.
	mapOptions string
}

// withModel runs a test in virtual time.
func withModel(t *testing.T, test func(*testing.T, *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := startModel(t, false)
		w := newWorld(t, m.east, m.west, m)
		w.model = m
		test(t, w)
	})
}

// withEachCeph runs a test with the model, and in `make e2e-volumes` also with real Ceph.
func withEachCeph(t *testing.T, test func(*testing.T, *world)) {
	t.Helper()
	t.Run("model", func(t *testing.T) { withModel(t, test) })
	if len(realReleases) == 0 {
		t.Run("Ceph", func(t *testing.T) { withRealCeph(t, test) })
		return
	}
	withRealCeph(t, test)
}

// withRealCeph runs a test with each real release of Ceph in `make e2e-volumes`, and skips it otherwise.
func withRealCeph(t *testing.T, test func(*testing.T, *world)) {
	t.Helper()
	if len(realReleases) == 0 {
		t.Skip("it needs real Ceph: run make e2e-volumes")
	}
	for _, name := range slices.Sorted(maps.Keys(realReleases)) {
		t.Run(name, func(t *testing.T) {
			// Each test has clusters of its own, and mostly waits for them.
			t.Parallel()
			east, west, between := realReleases[name](t)
			test(t, newWorld(t, east, west, between))
		})
	}
}

func newWorld(t testing.TB, east, west ceph, between link) *world {
	t.Helper()
	return &world{t: t, east: newSite(t, "east", 1, east), west: newSite(t, "west", 2, west), link: between}
}

// newSite returns a cluster after connect, with a StorageClass and the pod of rbd-mirror.
func newSite(t testing.TB, name string, poolID int, c ceph) *site {
	t.Helper()
	// The fake client adds kinds to its scheme.
	scheme := runtime.NewScheme()
	require.NoError(t, errors.Join(corev1.AddToScheme(scheme), storagev1.AddToScheme(scheme),
		admissionregistrationv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	s := &site{ceph: c, t: t, name: name, poolID: poolID, admin: fixture.FastClient(scheme).Build()}
	s.rbd("config pool set pool %s 604800", rbd.DeleteDelayOption)
	s.addRook()
	return s
}

func (s *site) addRook() {
	s.t.Helper()
	name := s.name
	s.add(&corev1.Namespace{Name: "rook-" + name}, &storagev1.StorageClass{
		Name: "block", Provisioner: name + ".rbd.csi.ceph.com",
		Parameters: map[string]string{
			"pool": "pool", "clusterID": "rook-" + name,
			pvc.ParameterPrefix + "secret-name":                 "provisioner-of-" + name,
			pvc.ParameterPrefix + "secret-namespace":            "rook-" + name,
			pvc.ParameterPrefix + "node-stage-secret-name":      "node-of-" + name,
			pvc.ParameterPrefix + "node-stage-secret-namespace": "rook-" + name,
		},
		AllowVolumeExpansion: new(true),
	}, &corev1.Secret{
		Namespace: "rook-" + name, Name: "node-of-" + name,
	}, &corev1.Secret{
		Namespace: "rook-" + name, Name: "provisioner-of-" + name,
	}, &corev1.Pod{
		Namespace: "rook-" + name, Name: "mirror", Labels: map[string]string{"app": "rook-ceph-rbd-mirror"},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "mirror", Image: "ceph"}}},
	})
}

func (s *site) add(objects ...client.Object) {
	s.t.Helper()
	for _, object := range objects {
		require.NoError(s.t, s.admin.Create(s.t.Context(), object))
	}
}

func (s *site) apply(manifest string) {
	s.t.Helper()
	object := &unstructured.Unstructured{}
	require.NoError(s.t, yaml.Unmarshal([]byte(manifest), object))
	s.add(object)
}

func (s *site) remove(objects ...client.Object) {
	s.t.Helper()
	for _, object := range objects {
		require.NoError(s.t, s.admin.Delete(s.t.Context(), object))
	}
}

// get reads the object with the name of the argument.
func get[T client.Object](s *site, object T) T {
	s.t.Helper()
	require.NoError(s.t, s.admin.Get(s.t.Context(), client.ObjectKeyFromObject(object), object))
	return object
}

func (s *site) editVolume(name string, change func(*corev1.PersistentVolume)) {
	s.t.Helper()
	pv := get(s, volumeNamed(name))
	change(pv)
	require.NoError(s.t, s.admin.Update(s.t.Context(), pv))
}

// claimNamed takes NAMESPACE/NAME, or a name in the namespace shop. The other functions only take the name.
func claimNamed(name string) *corev1.PersistentVolumeClaim {
	meta := metav1.ObjectMeta{Namespace: "shop", Name: name}
	if namespace, name, found := strings.Cut(name, "/"); found {
		meta.Namespace, meta.Name = namespace, name
	}
	return &corev1.PersistentVolumeClaim{ObjectMeta: meta}
}

// withVolumes gives east volumes that have the data "first".
func (w *world) withVolumes(claims ...string) *world {
	w.t.Helper()
	for _, claim := range claims {
		name := claimNamed(claim).Name
		w.east.provision(claim, name)
		w.east.write(name, "first")
	}
	return w
}

// withProtected is withVolumes, followed by volume protect -A.
func (w *world) withProtected(claims ...string) *world {
	w.t.Helper()
	w.withVolumes(claims...).command().everywhere().must(runProtect)
	return w
}

func (s *site) rbd(format string, args ...any) []byte {
	s.t.Helper()
	out, err := s.Run(s.t.Context(), nil, strings.Fields("rbd "+fmt.Sprintf(format, args...))...)
	require.NoError(s.t, err)
	return out
}

// write changes most objects of an image, and returns the new data. Which ones depends on the label, so that an image
// which misses a copy, or mixes two, differs from every state that was written.
func (s *site) write(name, label string) content {
	s.t.Helper()
	changes, seed := make([]*string, objectCount), 0
	for _, letter := range label {
		seed += int(letter)
	}
	for number := range changes {
		if (number+seed)%5 != 0 {
			changes[number] = &label
		}
	}
	require.NoError(s.t, s.Write(s.t.Context(), imageOf(name), changes, false))
	return s.read(name)
}

func (s *site) read(name string) content {
	s.t.Helper()
	return s.readImage(imageOf(name))
}

func (s *site) readImage(name string) content {
	s.t.Helper()
	data, err := s.Read(s.t.Context(), name)
	require.NoError(s.t, err)
	return data
}

// requireData compares a summary first, because that is easier to read.
func requireData(t testing.TB, want, got content, about string) {
	t.Helper()
	count := func(data content) map[string]int {
		counts := map[string]int{}
		for _, label := range data {
			counts[cmp.Or(label, "zeros")]++
		}
		return counts
	}
	var different []int
	for number := range min(len(want), len(got)) {
		if want[number] != got[number] {
			different = append(different, number)
		}
	}
	require.Equal(t, count(want), count(got), "%s: the objects %v differ", about, different)
	require.Equal(t, want, got, about)
}

func (s *site) image(name string) rbd.Image {
	s.t.Helper()
	return s.imageNamed(imageOf(name))
}

// imageNamed returns the image that a client gets for this name. It is zero if there is none.
func (s *site) imageNamed(name string) rbd.Image {
	s.t.Helper()
	i, err := s.pool().Describe(s.t.Context(), name)
	require.NoError(s.t, err)
	return i
}

// isMountable returns whether ceph-csi would map the image for a pod.
func (s *site) isMountable(name string) bool {
	s.t.Helper()
	i := s.image(name)
	return i.IsPrimary() && !slices.Contains(i.Features, "non-primary")
}

func (w *world) await(what string, isDone func() bool) {
	w.t.Helper()
	for deadline := time.Now().Add(hangTimeout); !isDone(); time.Sleep(time.Second) {
		require.False(w.t, time.Now().After(deadline), "wait until %s", what)
	}
}

// snapshot takes a mirror snapshot that has a time of its own, and returns it. The flags are those of the rbd command.
func (s *site) snapshot(name string, flags ...string) rbd.Snapshot {
	s.t.Helper()
	time.Sleep(time.Until(rbd.ParseTime(s.image(name).Newest().Timestamp).Add(2 * time.Second)))
	s.rbd("mirror image snapshot pool/%s %s", imageOf(name), strings.Join(flags, " "))
	return s.image(name).Newest()
}

// mirror waits until the receiving site has the present data of an image.
func (w *world) mirror(from, to *site, name string) rbd.Snapshot {
	w.t.Helper()
	taken := from.snapshot(name)
	w.await(name+" has arrived", func() bool { return to.image(name).HasReceived(taken.ID) })
	return taken
}

// disaster cuts the link, and lets the API server of east fail.
func (w *world) disaster() {
	w.t.Helper()
	require.NoError(w.t, w.link.Cut(w.t.Context()))
	w.east.isDown.Store(true)
}

func (w *world) repair() {
	w.t.Helper()
	// The connections of the daemons would take minutes to recover.
	ctx := w.t.Context()
	require.NoError(w.t, errors.Join(w.link.Repair(ctx), w.east.RestartMirror(ctx), w.west.RestartMirror(ctx)))
	w.east.isDown.Store(false)
}

// together calls a function for all items at the same time.
func together[T any](t testing.TB, items []T, do func(T)) {
	t.Helper()
	var running sync.WaitGroup
	for _, item := range items {
		running.Go(func() { do(item) })
	}
	running.Wait()
	if t.Failed() {
		t.FailNow()
	}
}
