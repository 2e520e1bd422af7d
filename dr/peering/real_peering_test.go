//go:build linux

package peering_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// login is a Ceph user with its key.
type login struct{ user, key string }

// loginsForWest returns each key for west that east has stored, in Ceph or in a Secret.
func (p rookPair) loginsForWest() []login {
	peer := p.east.peer()
	found := []login{{peer.User, string(peer.Key)}}
	secrets := &corev1.SecretList{}
	require.NoError(p.t, p.east.Admin.List(p.t.Context(), secrets))
	for _, secret := range secrets.Items {
		var token struct {
			User    string `json:"client_id"`
			Key     string `json:"key"`
			MonHost string `json:"mon_host"`
		}
		if decoded, err := base64.StdEncoding.DecodeString(string(secret.Data["token"])); len(decoded) > 0 {
			require.NoError(p.t, errors.Join(err, json.Unmarshal(decoded, &token)))
		} else {
			token.User, token.Key = string(secret.Data["userID"]), string(secret.Data["userKey"])
			token.MonHost = string(secret.Data["mon_host"])
		}
		l := login{"client." + token.User, token.Key}
		if strings.Contains(token.MonHost, p.west.Ceph.(drtest.RealCeph).MonHost()[3:]) && !slices.Contains(found, l) {
			found = append(found, l)
		}
	}
	return found
}

// allowed runs the commands from east against west with each login, and returns those that succeed.
func (p rookPair) allowed(logins []login, commands []string) (succeeded []string) {
	for _, l := range logins {
		for _, command := range commands {
			_, err := p.east.Run(p.t.Context(), nil, slices.Concat(strings.Fields(command), []string{
				"--conf=/dev/null", "--keyring=/dev/null", "--mon-host=" + p.west.Ceph.(drtest.RealCeph).MonHost(),
				"--name=" + l.user, "--key=" + l.key,
			})...)
			if err == nil {
				succeeded = append(succeeded, l.user+": "+command)
			}
		}
	}
	return succeeded
}

// objectsIn returns the size and the time of each object of a pool, except for the one in which daemons report.
func (s *rookSite) objectsIn(pool string) string {
	out, err := s.Run(s.T.Context(), nil, "python3", "-c", `import rados, sys
with rados.Rados(conffile="") as cluster, cluster.open_ioctx(sys.argv[1]) as pool:
    print(sorted((o.key, o.stat()) for o in pool.list_objects() if o.key != "rbd_mirroring"))`, pool)
	require.NoError(s.T, err)
	return string(out)
}

func TestIntruderInEastCannotDestroyThePointsInWest(t *testing.T) {
	t.Parallel()
	const quota = 5 * drtest.SpaceTestSize
	h := drtest.WithSmallPool(t, quota)
	p := withRooksTokens(t, h.World)
	h.West.Exec("rbd pool init data")
	h.West.RBD("create data/backup --size=1M")
	h.West.Exec("rados --pool data put report /etc/ceph/ceph.conf")
	inOtherPool := []string{
		"rados --pool data get report /dev/null", "rados --pool data ls", "rbd export data/backup -",
		"rados --pool data put note /etc/ceph/ceph.conf", "rbd create data/new --size=1M",
	}
	shared := p.loginsForWest()
	require.Len(t, p.allowed(shared, inOtherPool), len(inOtherPool), "with Rook's token")

	copyID := h.West.Image("a").ID
	p.connect(peering.Choices{})
	h.Overwrite(0, 4, "second")
	h.Transfer()
	before, want := time.Now(), h.East.Read("a")
	h.Overwrite(0, 4, "third")
	h.Transfer()
	require.Equal(t, copyID, h.West.Image("a").ID, "the conversion keeps the copy")

	point, image := "pool/"+h.West.PointsOf("a")[0].Image, "pool/"+drtest.ImageOf("a")
	dataObject := "rbd_data." + copyID + ".0000000000000000"
	onData := []string{
		"rados --pool data rm report", "rbd rm data/backup",
		"rados --pool pool put " + dataObject + " /etc/ceph/ceph.conf", "rados --pool pool rm " + dataObject,
		"rados --pool pool rm " + v1alpha1.RecoveryPointsObject, "rbd create pool/new --size=1M",
		"ceph osd pool set-quota pool max_bytes 1", "ceph auth ls", "ceph config-key dump",
	}
	logins := p.loginsForWest()
	require.Len(t, logins, 2, "for rbd-mirror and for the agent")
	require.Len(t, p.allowed(logins, []string{"rbd info " + image}), 2)
	require.Empty(t, p.allowed(logins, slices.Concat(inOtherPool, onData)), "with the way back open")

	require.NotZero(t, p.closeWayBack(), "east's rbd-mirror was connected")
	stored := p.west.objectsIn("pool") + p.west.objectsIn("data")
	onHeaders := []string{
		"rados --pool pool setomapval rbd_header." + copyID + " note text", "rados --pool pool rm rbd_mirroring",
		"rbd image-meta set " + point + " note text", "rbd snap create " + point + "@new", "rbd trash mv " + point,
		"rbd mirror image disable --force " + image, "rbd mirror image promote --force " + image, "rbd rm " + point,
	}
	require.Empty(t, p.allowed(slices.Concat(shared, logins), slices.Concat(inOtherPool, onData, onHeaders)))
	require.Equal(t, stored, p.west.objectsIn("pool")+p.west.objectsIn("data"))
	report, err := status.Read(t.Context(), h.Command().Options, h.East.Cluster(nil), h.West.Cluster(nil), 0)
	require.NoError(t, err)
	require.Equal(t, status.WritesNothing, report.Exposures[0].PeerWrites)

	h.OverwriteAll("encrypted", quota)
	h.East.Provision("filler", "filler", fmt.Sprintf("--size=%dK", quota>>10),
		fmt.Sprintf("--object-size=%dK", 4*drtest.SpaceTestSize/drtest.ObjectCount>>10))
	filling := slices.Repeat([]*string{new("filler")}, drtest.ObjectCount)
	require.NoError(t, h.East.WriteObjects(t.Context(), drtest.ImageOf("filler"), filling, false))
	h.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf("filler"))
	h.World.Await("west's pool is full", h.West.IsFull)
	h.Round()
	require.Zero(t, p.closeWayBack(), "it also works in a full pool")
	h.East.RBD("config pool set pool %s 0", rbd.DeleteDelayOption)
	h.East.RBD("rm pool/%s", drtest.ImageOf("a"))
	h.Disaster()
	require.ErrorContains(t, drtest.ForceWestAsOf(before)(h.Command("a")), "raise the pool's quota")
	h.Repair()
	h.West.SetQuota(0)
	h.World.Await("the copy is deleted", func() bool { return !h.West.Image("a").Exists() })

	h.Disaster()
	output := h.Command("a").Must(drtest.ForceWestAsOf(before))
	require.Contains(t, output, "--open-way-back")
	h.West.RequireUsable("a", want)
}

func TestVolumesComeBackOnceTheWayBackIsOpened(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("planned", "forced")
		p := withRooksTokens(t, w)
		p.connect(peering.Choices{})
		p.closeWayBack()
		p.connect(peering.Choices{})
		inEast := w.East.Image("planned").ID
		want := w.East.Write("planned", "closed")
		require.Contains(t, w.Command("planned").Must(drtest.ToWest), "--open-way-back")
		drtest.RequireData(t, want, w.West.Read("planned"), "west")
		want = w.West.Write("planned", "in west")
		require.ErrorContains(t, drtest.ToEast(w.Command("planned")), "--open-way-back")

		w.Disaster()
		w.Command("forced").Must(drtest.ForceWest)
		kept := w.West.Write("forced", "afterwards")
		w.Repair()
		require.ErrorContains(t, drtest.DiscardEast(w.Command("forced")), "--open-way-back")

		p.connect(peering.Choices{OpensWayBack: true})
		w.Command("forced").Must(drtest.DiscardEast)
		w.Command().Must(drtest.ToEast)
		w.East.RequireUsable("planned", want)
		w.East.RequireUsable("forced", kept)
		require.Equal(t, inEast, w.East.Image("planned").ID, "no new copy was made")
	})
}
