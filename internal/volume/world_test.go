package volume

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/exec"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/internal/connect"
)

var errInterrupted = errors.New("interrupted")

// world has two clusters with a model of RBD mirroring. e2e/proof runs the same commands with real Ceph.
type world struct {
	mu         sync.Mutex
	east, west *site
	// writes counts the writes. After number lastWrite, each request fails.
	writes, lastWrite int
	// clock gives IDs and times.
	clock uint64
	// isCut stops all mirroring, and leaves the reports as they are.
	isCut      bool
	violations []string
	printed    strings.Builder
}

type site struct {
	Cluster

	world *world
	peer  *site
	// admin is the client of the test, whose writes do not count.
	admin  client.WithWatch
	images map[string]*fakeImage
	// hangs lets promotions fail until the mirror daemon restarts.
	hangs bool
	// direction is that of the peer of the pool. It is empty for both.
	direction string
}

type fakeImage struct {
	image

	// data is the content, and contents that of each snapshot.
	data                                string
	contents                            map[uint64]string
	isScheduled, isWatched, needsResync bool
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{}
	w.east, w.west = w.newSite("east"), w.newSite("west")
	w.east.peer, w.west.peer = w.west, w.east
	w.west.add(t, &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{Name: "block"}, Provisioner: "storage.rbd.csi.ceph.com",
		Parameters: map[string]string{
			"pool": "pool", "clusterID": "storage", secretNameParameter: "node-of-west",
			secretNamespaceParameter: "storage",
		},
	}, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "storage", Name: "mirror", Labels: map[string]string{"app": "rook-ceph-rbd-mirror"},
	}})
	for _, name := range []string{"a", "b"} {
		size := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
		claim := claimNamed(name)
		claim.Spec.VolumeName = "pvc-" + name
		claim.Spec.Resources.Requests = size
		pv := volumeNamed(name)
		pv.Spec = corev1.PersistentVolumeSpec{
			Capacity: size, ClaimRef: referenceTo(claim),
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
		}
		pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{
			Driver: "rook-ceph.rbd.csi.ceph.com", FSType: "xfs",
			VolumeAttributes: map[string]string{"clusterID": "rook-ceph", "pool": "pool", "imageName": name},
		}
		w.east.add(t, claim, pv)
		w.east.create("pool/" + name).data = "first"
	}
	return w
}

func claimNamed(name string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
}

func volumeNamed(name string) *corev1.PersistentVolume {
	return &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pvc-" + name}}
}

func (w *world) newSite(name string) *site {
	s := &site{world: w, images: map[string]*fakeImage{}, admin: fake.NewClientBuilder().Build()}
	s.Name = name
	s.Toolbox = func(string) connect.Toolbox { return s.toolbox }
	s.Client = interceptor.NewClient(s.admin, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			isReal := len((&client.CreateOptions{}).ApplyOptions(opts).DryRun) == 0
			return w.request(isReal, func() error { return c.Create(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch,
			_ ...client.PatchOption,
		) error {
			return w.request(true, func() error { return c.Patch(ctx, o, p) })
		},
		Delete: func(context.Context, client.WithWatch, client.Object, ...client.DeleteOption) error {
			return w.request(true, func() error { s.hangs = false; return nil })
		},
	})
	return s
}

// request runs a request, unless the command was interrupted. The answer to the last write is lost.
func (w *world) request(isWrite bool, do func() error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isInterrupted() {
		return errInterrupted
	}
	err := do()
	if isWrite && err == nil {
		w.writes++
	}
	if w.isInterrupted() {
		return errInterrupted
	}
	return err
}

func (w *world) isInterrupted() bool { return w.lastWrite > 0 && w.writes >= w.lastWrite }

func (w *world) run() Run {
	return Run{
		Selection: Selection{Namespace: "shop"}, Timeout: time.Minute, Interval: time.Millisecond,
		Confirm: func(string) error { return nil },
		Print: func(line string) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.printed.WriteString(line + "\n")
		},
	}
}

func (s *site) add(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, object := range objects {
		require.NoError(t, s.admin.Create(t.Context(), object))
	}
}

func (s *site) create(spec string) *fakeImage {
	s.world.clock++
	s.images[spec] = &fakeImage{image: image{ID: strconv.FormatUint(s.world.clock, 10)}, contents: map[uint64]string{}}
	return s.images[spec]
}

func (s *site) snapshot(i *fakeImage, kind, state string) *snapshot {
	s.world.clock++
	taken := snapshot{ID: s.world.clock, Name: ".mirror." + kind + ".x"}
	taken.Timestamp = time.Unix(int64(taken.ID), 0).UTC().Format(time.ANSIC)
	taken.Namespace.Type = "mirror"
	taken.Namespace.State = state
	taken.Namespace.Complete = taken.isOwn()
	i.snapshots = append(i.snapshots, taken)
	i.contents[taken.ID] = i.data
	return &i.snapshots[len(i.snapshots)-1]
}

// replay is one step of the mirror daemon for an image.
func (s *site) replay(spec string) {
	local, remote := s.images[spec], s.peer.images[spec]
	switch {
	case s.world.isCut || remote == nil || !remote.isMirrored():
	case local == nil:
		local = s.create(spec)
		local.Mirroring = remote.Mirroring
		local.Mirroring.Primary = false
	case local.needsResync:
		delete(s.images, spec)
	case local.isPrimary() || !local.isMirrored():
	case local.newest().isOwn() && remote.newest().isOwn() && !remote.hasReceived(local.newest().ID):
		local.report = report{State: "up+error", Description: "split-brain"}
	case len(local.snapshots) > 0 && !local.newest().Namespace.Complete:
		last := &local.snapshots[len(local.snapshots)-1]
		last.Namespace.Complete = true
		local.data = remote.contents[last.Namespace.PrimaryID]
		local.contents[last.ID] = local.data
		local.Size = remote.Size
		local.report = report{
			replaying, fmt.Sprintf(`replaying, {"local_snapshot_timestamp":%d}`, last.Namespace.PrimaryID),
		}
	case remote.newest().isOwn() && local.newest().Namespace.PrimaryID != remote.newest().ID:
		state := strings.Replace(remote.newest().Namespace.State, "primary", "non-primary", 1)
		begun := s.snapshot(local, "non_primary", state)
		begun.Namespace.PrimaryUUID = s.peer.Name
		begun.Namespace.PrimaryID = remote.newest().ID
		local.data = "torn"
	case !remote.isPrimary():
		local.report = report{State: bothDemoted}
	}
}

func (s *site) toolbox(_ context.Context, _ []byte, command ...string) (out []byte, err error) {
	if command[0] == "rados" {
		return []byte("watcher=10.0.0.1:0/1 client.7 cookie=1\n"), nil
	}
	var verb, specs []string
	for _, word := range command[3:] {
		if name, isImage := strings.CutPrefix(strings.Replace(word, "--image=", "pool/", 1), "pool/"); isImage {
			specs = append(specs, "pool/"+name)
		} else if !strings.HasPrefix(word, "--") || word == "--force" {
			verb = append(verb, word)
		}
	}
	isWrite := !slices.Contains(command, "--format=json")
	err = s.world.request(isWrite, func() (err error) {
		if verb[0] == "snap" || verb[0] == "info" && s.images[specs[0]] == nil {
			s.replay(specs[0])
		}
		var i *fakeImage
		if len(specs) > 0 {
			if i = s.images[specs[0]]; i == nil {
				return exec.CodeExitError{Err: errors.New("no such image"), Code: notFound}
			}
		}
		if isWrite {
			return s.write(strings.Join(verb, " "), i, specs)
		}
		out, err = json.Marshal(s.answer(strings.Join(verb, " "), i))
		return err
	})
	return out, err
}

func (s *site) answer(verb string, i *fakeImage) any {
	switch verb {
	case "info":
		return i.image
	case "snap ls":
		return i.snapshots
	case "mirror image status":
		return i.report
	case "mirror pool info pool":
		return json.RawMessage(fmt.Sprintf(`{"mode":"image","site_name":%q,"peers":[{"direction":%q,"site_name":%q}]}`,
			s.Name, cmp.Or(s.direction, "rx-tx"), s.peer.Name))
	case "status":
		if i.isWatched {
			return json.RawMessage(`{"watchers":[{"client":7},{"client":77}]}`)
		}
		return json.RawMessage(`{"watchers":[{"client":7}]}`)
	}
	var schedules []schedule
	for spec, i := range s.images {
		if i.isScheduled {
			schedules = append(schedules, schedule{Pool: "pool", Image: path.Base(spec), Items: []any{"5m"}})
		}
	}
	return schedules
}

func (s *site) write(verb string, i *fakeImage, specs []string) error {
	remote := s.peer.images[specs[0]]
	switch strings.TrimPrefix(verb, "mirror image ") {
	case "mirror snapshot schedule add 5m":
		i.isScheduled = true
	case "enable snapshot":
		i.Mirroring.State = "enabled"
		i.Mirroring.Mode = "snapshot"
		i.Mirroring.GlobalID = i.ID
		s.promote(i)
	case "snapshot":
		s.snapshot(i, "primary", "primary")
	case "demote":
		i.Mirroring.Primary = false
		s.snapshot(i, "primary", "demoted")
	case "promote":
		isComplete := i.newest().isOwn() || i.data == remote.data && i.report.State == bothDemoted
		if remote.isPrimary() || !isComplete {
			s.world.violations = append(s.world.violations, s.Name+" promotes "+specs[0]+" too early")
		}
		s.promote(i)
	case "promote --force":
		if s.hangs {
			return errors.New("the daemon does not release the image")
		}
		complete, _ := i.newestComplete()
		i.data = i.contents[complete.ID]
		s.promote(i)
	case "resync":
		i.needsResync = true
	case "cp":
		s.create(specs[1]).data = i.data
	case "rename":
		s.images[specs[1]] = i
		fallthrough
	case "rm":
		delete(s.images, specs[0])
	default:
		return errors.New("unknown command " + verb)
	}
	return nil
}

func (s *site) promote(i *fakeImage) {
	i.Mirroring.Primary = true
	i.report = report{State: "up+stopped"}
	s.snapshot(i, "primary", "primary")
}
