//go:build linux

package drtest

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
	require.NoError(p.t, p.east.admin.List(p.t.Context(), secrets))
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
		if strings.Contains(token.MonHost, p.west.ceph.(realCeph).MonHost()[3:]) && !slices.Contains(found, l) {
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
				"--conf=/dev/null", "--keyring=/dev/null", "--mon-host=" + p.west.ceph.(realCeph).MonHost(),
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
	out, err := s.Run(s.t.Context(), nil, "python3", "-c", `import rados, sys
with rados.Rados(conffile="") as cluster, cluster.open_ioctx(sys.argv[1]) as pool:
    print(sorted((o.key, o.stat()) for o in pool.list_objects() if o.key != "rbd_mirroring"))`, pool)
	require.NoError(s.t, err)
	return string(out)
}

func TestIntruderInEastCannotDestroyThePointsInWest(t *testing.T) {
	t.Parallel()
	const quota = 5 * spaceTestSize
	h := withSmallPool(t, quota)
	p := withRooksTokens(t, h.world)
	h.west.run("rbd pool init data")
	h.west.rbd("create data/backup --size=1M")
	h.west.run("rados --pool data put report /etc/ceph/ceph.conf")
	inOtherPool := []string{
		"rados --pool data get report /dev/null", "rados --pool data ls", "rbd export data/backup -",
		"rados --pool data put note /etc/ceph/ceph.conf", "rbd create data/new --size=1M",
	}
	shared := p.loginsForWest()
	require.Len(t, p.allowed(shared, inOtherPool), len(inOtherPool), "with Rook's token")

	copyID := h.west.image("a").ID
	p.connect(peering.Choices{})
	h.overwrite(0, 4, "second")
	h.transfer()
	before, want := time.Now(), h.east.read("a")
	h.overwrite(0, 4, "third")
	h.transfer()
	require.Equal(t, copyID, h.west.image("a").ID, "the conversion keeps the copy")

	point, image := "pool/"+h.west.pointsOf("a")[0].Image, "pool/"+imageOf("a")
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
	report, err := status.Read(t.Context(), h.command().Options, h.east.cluster(nil), h.west.cluster(nil), 0)
	require.NoError(t, err)
	require.Equal(t, status.WritesNothing, report.Exposures[0].PeerWrites)

	h.overwriteAll("encrypted", quota)
	h.east.provision("filler", "filler", fmt.Sprintf("--size=%dK", quota>>10),
		fmt.Sprintf("--object-size=%dK", 4*spaceTestSize/objectCount>>10))
	filling := slices.Repeat([]*string{new("filler")}, objectCount)
	require.NoError(t, h.east.Write(t.Context(), imageOf("filler"), filling, false))
	h.east.rbd("mirror image enable pool/%s snapshot", imageOf("filler"))
	h.world.await("west's pool is full", h.west.isFull)
	h.round()
	require.Zero(t, p.closeWayBack(), "it also works in a full pool")
	h.east.rbd("config pool set pool %s 0", rbd.DeleteDelayOption)
	h.east.rbd("rm pool/%s", imageOf("a"))
	h.disaster()
	require.ErrorContains(t, forceWestAsOf(before)(h.command("a")), "raise the pool's quota")
	h.repair()
	h.west.setQuota(0)
	h.world.await("the copy is deleted", func() bool { return !h.west.image("a").Exists() })

	h.disaster()
	output := h.command("a").must(forceWestAsOf(before))
	require.Contains(t, output, "--open-way-back")
	h.west.requireUsable("a", want)
}

func TestVolumesComeBackOnceTheWayBackIsOpened(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		w.withProtected("planned", "forced")
		p := withRooksTokens(t, w)
		p.connect(peering.Choices{})
		p.closeWayBack()
		p.connect(peering.Choices{})
		inEast := w.east.image("planned").ID
		want := w.east.write("planned", "closed")
		require.Contains(t, w.command("planned").must(toWest), "--open-way-back")
		requireData(t, want, w.west.read("planned"), "west")
		want = w.west.write("planned", "in west")
		require.ErrorContains(t, toEast(w.command("planned")), "--open-way-back")

		w.disaster()
		w.command("forced").must(forceWest)
		kept := w.west.write("forced", "afterwards")
		w.repair()
		require.ErrorContains(t, discardEast(w.command("forced")), "--open-way-back")

		p.connect(peering.Choices{OpensWayBack: true})
		w.command("forced").must(discardEast)
		w.command().must(toEast)
		w.east.requireUsable("planned", want)
		w.east.requireUsable("forced", kept)
		require.Equal(t, inEast, w.east.image("planned").ID, "no new copy was made")
	})
}
