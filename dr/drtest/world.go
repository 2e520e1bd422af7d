package drtest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
)

// The objects are small, so that a copy of a small image takes long enough to be interrupted.
const (
	ObjectSize  = 4 << 10
	ObjectCount = 256
)

// HangTimeout only ends a test that hangs.
const HangTimeout = 10 * time.Minute

// Content has a label for each object of an image, which is empty for zeros.
type Content []string

// Ceph is the Ceph cluster of one site: the model, or a real one.
type Ceph interface {
	// Run is the toolbox.
	Run(ctx context.Context, stdin []byte, command ...string) ([]byte, error)
	// Call is the script of package rbd.
	Call(ctx context.Context, request rbd.Request) (json.RawMessage, error)
	ReadObjects(ctx context.Context, image string) (Content, error)
	// WriteObjects changes the objects whose entry isn't nil. A late write ignores that the image is demoted, like the
	// kernel.
	WriteObjects(ctx context.Context, image string, changes []*string, isLate bool) error
	RestartMirror(ctx context.Context) error
	StopMirror(ctx context.Context) error
	StartMirror(ctx context.Context) error
}

// Link is the network between the Ceph clusters.
type Link interface {
	Slow(ctx context.Context) error
	Cut(ctx context.Context) error
	Repair(ctx context.Context) error
}

// Releases are the releases of real Ceph that `make e2e-volumes` asks for, in the format of plainceph.Start. If there
// are any, the tests that use the model are skipped.
var Releases = strings.Fields(os.Getenv("ROOK_CLUSTERSET_CEPH"))

// World has two sites. Their Kubernetes is a fake client.
type World struct {
	// T is the test. With real Ceph, its context also ends as soon as the test has failed or a daemon has died.
	T          testing.TB
	East, West *Site
	Link       Link
	// Model is nil with real Ceph.
	Model *Model

	hasHadAgents atomic.Bool
	// hasGroups is true if the test is about consistency groups. Otherwise, nothing takes sets, so the namespace shop
	// opts out when it gets agents, and commands accept that a group has no set.
	hasGroups atomic.Bool
}

// Site is one Kubernetes cluster with its Ceph. Its methods fail the test on an error.
type Site struct {
	Ceph

	T    testing.TB
	Name string
	// PoolID is the ID of the mirrored pool, which is the same as in package plainceph.
	PoolID int
	// Admin is the client of the test.
	Admin client.WithWatch
	// IsDown makes the API server fail, and with it the toolbox.
	IsDown atomic.Bool
	// Network is what the pod of a rehearsal's test finds. By default, it enforces NetworkPolicies.
	Network Network
	// ImageFlags are given to rbd create for each volume, unless the volume has the same flag of its own.
	ImageFlags []string
	// Capacity is that of each new PV. The default is 1Gi, whatever the size of the image is.
	Capacity string
	// MapOptions are those of each new PV, unless they are empty.
	MapOptions string
}

// WithModel runs a test in virtual time.
func WithModel(t *testing.T, test func(*testing.T, *World)) {
	t.Helper()
	// A skip inside of the bubble wouldn't end the test outside of it.
	skipModelIfCephIsReal(t)
	synctest.Test(t, func(t *testing.T) { test(t, StartModel(t)) })
}

// StartModel returns a world with the model of Ceph. Outside of WithModel, the model runs in real time.
func StartModel(t *testing.T) *World {
	t.Helper()
	skipModelIfCephIsReal(t)
	m := newModel(t.Context())
	w := newWorld(t, m.East, m.West, m)
	w.Model = m
	return w
}

func skipModelIfCephIsReal(t *testing.T) {
	t.Helper()
	if len(Releases) > 0 {
		t.Skip("it uses the model, and ROOK_CLUSTERSET_CEPH asks for real Ceph")
	}
}

// WithEachCeph runs a test with the model, or in `make e2e-volumes` with real Ceph.
func WithEachCeph(t *testing.T, test func(*testing.T, *World)) {
	t.Helper()
	if len(Releases) > 0 {
		WithRealCeph(t, test)
		return
	}
	t.Run("model", func(t *testing.T) { WithModel(t, test) })
	t.Run("Ceph", func(t *testing.T) { WithRealCeph(t, test) })
}

// WithRealCeph runs a test with each real release of Ceph in `make e2e-volumes`, and skips it otherwise.
func WithRealCeph(t *testing.T, test func(*testing.T, *World)) {
	t.Helper()
	ForEachRelease(t, func(t *testing.T, release string) { test(t, StartRelease(t, release)) })
}

// ForEachRelease runs a subtest for each of the Releases, and skips the test if there are none.
func ForEachRelease(t *testing.T, test func(t *testing.T, release string)) {
	t.Helper()
	if len(Releases) == 0 {
		t.Skip("it needs real Ceph: run make e2e-volumes")
	}
	for _, release := range Releases {
		t.Run("Ceph "+release, func(t *testing.T) {
			// Each test has clusters of its own, and mostly waits for them.
			t.Parallel()
			test(t, release)
		})
	}
}

// newWorld returns two connected sites without volumes.
func newWorld(t testing.TB, east, west Ceph, between Link) *World {
	t.Helper()
	return &World{T: t, East: newSite(t, "east", 1, east), West: newSite(t, "west", 2, west), Link: between}
}

// newSite returns a cluster after connect, with a StorageClass and the pod of rbd-mirror.
func newSite(t testing.TB, name string, poolID int, c Ceph) *Site {
	t.Helper()
	// The fake client adds kinds to its scheme.
	scheme := runtime.NewScheme()
	require.NoError(t, appsv1.AddToScheme(scheme))
	require.NoError(t, errors.Join(corev1.AddToScheme(scheme), storagev1.AddToScheme(scheme),
		admissionregistrationv1.AddToScheme(scheme), networkingv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	s := &Site{Ceph: c, T: t, Name: name, PoolID: poolID, Admin: fixture.FastClient(scheme).Build()}
	s.RBD("config pool set pool %s 604800", rbd.DeleteDelayOption)
	s.addRook()
	return s
}

func (s *Site) addRook() {
	s.T.Helper()
	name := s.Name
	s.Add(&corev1.Namespace{Name: "rook-" + name}, &storagev1.StorageClass{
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

// WithVolumes gives east volumes that have the data "first".
func (w *World) WithVolumes(claims ...string) *World {
	w.T.Helper()
	for _, claim := range claims {
		name := ClaimNamed(claim).Name
		w.East.Provision(claim, name)
		w.East.Write(name, "first")
	}
	return w
}

// WithProtected is WithVolumes, followed by volume protect -A.
func (w *World) WithProtected(claims ...string) *World {
	w.T.Helper()
	w.WithVolumes(claims...).Command().Everywhere().Must(RunProtect)
	return w
}

// RBD runs the rbd command, which has to succeed, and returns its output.
func (s *Site) RBD(format string, args ...any) []byte {
	s.T.Helper()
	out, err := s.Run(s.T.Context(), nil, strings.Fields("rbd "+fmt.Sprintf(format, args...))...)
	require.NoError(s.T, err)
	return out
}

// Write changes most objects of an image, and returns the new data. Which ones depends on the label, so that an image
// which misses a copy, or mixes two, differs from every state that was written.
func (s *Site) Write(name, label string) Content {
	s.T.Helper()
	changes, seed := make([]*string, ObjectCount), 0
	for _, letter := range label {
		seed += int(letter)
	}
	for number := range changes {
		if (number+seed)%5 != 0 {
			changes[number] = &label
		}
	}
	require.NoError(s.T, s.WriteObjects(s.T.Context(), ImageOf(name), changes, false))
	return s.Read(name)
}

// Read returns the data of a volume.
func (s *Site) Read(name string) Content {
	s.T.Helper()
	return s.ReadImage(ImageOf(name))
}

// ReadImage returns the data of the image with this name.
func (s *Site) ReadImage(name string) Content {
	s.T.Helper()
	data, err := s.ReadObjects(s.T.Context(), name)
	require.NoError(s.T, err)
	return data
}

// RequireData compares a summary first, because that is easier to read.
func RequireData(t testing.TB, want, got Content, about string) {
	t.Helper()
	count := func(data Content) map[string]int {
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

// Image returns the image of a volume.
func (s *Site) Image(name string) rbd.Image {
	s.T.Helper()
	return s.ImageNamed(ImageOf(name))
}

// ImageNamed returns the image that a client gets for this name. It is zero if there is none.
func (s *Site) ImageNamed(name string) rbd.Image {
	s.T.Helper()
	i, err := s.Pool().Describe(s.T.Context(), name)
	require.NoError(s.T, err)
	return i
}

// IsMountable returns whether ceph-csi would map the image for a pod.
func (s *Site) IsMountable(name string) bool {
	s.T.Helper()
	i := s.Image(name)
	return i.IsPrimary() && !slices.Contains(i.Features, "non-primary")
}

// Await waits until the condition holds. It gives up as soon as the test has failed elsewhere, for example in another
// goroutine or because a Ceph daemon has died.
func (w *World) Await(what string, isDone func() bool) {
	w.T.Helper()
	w.AwaitFrom(nil, what, isDone)
}

// AwaitFrom is Await for a condition that a command in the background brings about. It also gives up once the command
// has sent its result to the channel, which needs a buffer.
func (w *World) AwaitFrom(command <-chan error, what string, isDone func() bool) {
	w.T.Helper()
	for deadline := time.Now().Add(HangTimeout); !isDone(); time.Sleep(time.Second) {
		require.False(w.T, w.T.Failed(), "the test has failed during the wait until %s", what)
		require.False(w.T, time.Now().After(deadline), "wait until %s", what)
		if len(command) > 0 && !isDone() {
			require.Fail(w.T, "the command has ended during the wait until "+what, "its error: %v", <-command)
		}
	}
}

// Snapshot takes a mirror snapshot that has a time of its own, and returns it. The flags are those of the rbd command.
func (s *Site) Snapshot(name string, flags ...string) rbd.Snapshot {
	s.T.Helper()
	time.Sleep(time.Until(rbd.ParseTime(s.Image(name).Newest().Timestamp).Add(2 * time.Second)))
	s.RBD("mirror image snapshot pool/%s %s", ImageOf(name), strings.Join(flags, " "))
	return s.Image(name).Newest()
}

// Mirror waits until the receiving site has the present data of an image.
func (w *World) Mirror(from, to *Site, name string) rbd.Snapshot {
	w.T.Helper()
	taken := from.Snapshot(name)
	w.Await(name+" has arrived", func() bool { return to.Image(name).HasReceived(taken.ID) })
	return taken
}

// Disaster cuts the link, and lets the API server of east fail.
func (w *World) Disaster() {
	w.T.Helper()
	require.NoError(w.T, w.Link.Cut(w.T.Context()))
	w.East.IsDown.Store(true)
}

// Repair undoes Disaster.
func (w *World) Repair() {
	w.T.Helper()
	// The connections of the daemons would take minutes to recover.
	ctx := w.T.Context()
	require.NoError(w.T, errors.Join(w.Link.Repair(ctx), w.East.RestartMirror(ctx), w.West.RestartMirror(ctx)))
	w.East.IsDown.Store(false)
}

// Together calls a function for all items at the same time.
func Together[T any](t testing.TB, items []T, do func(T)) {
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
