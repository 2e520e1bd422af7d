package volumes_test

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// labelled is a StatefulSet that only the label of its namespace protects.
type labelled struct {
	// files are those of the first pod at the last snapshot before the disaster.
	files string
}

// statefulSet runs the blocks of docs/use/protect.md, and gives the alerts to a real Prometheus. It has the existing
// pool to itself.
func statefulSet() app {
	a := &labelled{}
	return app{
		name: "agent", pool: sites.ExistingPool, start: a.follow,
		everyday: func(s scene) {
			a.fireAlerts(s)
			a.reuseName(s)
			a.prepareDisaster(s)
		},
		cutOff: a.awaitAlerts, rescued: a.startInWest, healed: a.stopInEast, resynced: a.protectTowardsEast,
	}
}

func scale(p place, replicas int) {
	p.kubectl(fmt.Sprint("scale statefulset/db --replicas=", replicas))
	p.waitFor("statefulset/db", ".status.readyReplicas", strconv.Itoa(replicas))
}

func (*labelled) follow(s scene) {
	s.RunPages("label-namespace", rig.Edit{Pattern: "5m", Text: "1m"})
	s.copy("stateful-set.yaml", "db.yaml")
	s.east.kubectl("apply -f db.yaml")
	scale(s.east, 2)
	s.east.write("db-1", "/data/of-db-1")
	for _, claim := range []string{"data-db-0", "data-db-1"} {
		s.west.waitFor("pvc/"+claim, ".status.phase", "Bound")
		require.Equal(s.T, s.east.volumeOf(claim), s.west.volumeOf(claim))
	}

	s.east.kubectl(`patch pvc/data-db-0 -p '{"spec":{"resources":{"requests":{"storage":"128Mi"}}}}'`)
	s.east.kubectl("label pvc/data-db-0 role=primary")
	sites.KillAgent(s.Terminal, "west")
	s.west.waitFor("pv/"+s.east.volumeOf("data-db-0"), ".spec.capacity.storage", "128Mi")
	s.west.waitFor("pvc/data-db-0", ".metadata.labels.role", "primary")

	released := s.east.volumeOf("data-db-1")
	s.east.kubectl("label pvc/data-db-0 role-")
	scale(s.east, 1)
	s.west.waitFor("pvc/data-db-0", ".metadata.labels.role", "")
	s.west.waitForText("get pv/"+released+" -o yaml", "rook-clusterset.io/released")
	var status string
	require.NoError(s.T, s.Until(func() (err error) {
		status, err = s.TryPages("agent-status")
		return err
	}))
	s.T.Notef("%s", status)
	require.Regexp(s.T, `data-db-0 +east +west .* protected`, status)
	require.Regexp(s.T, `data-db-1 +east .* released`, status)
}

// restartMirror restarts rbd-mirror in west.
func restartMirror(s scene) {
	s.story.mirror.Lock()
	defer s.story.mirror.Unlock()
	s.west.ceph.Kubectl(s.Ctx, s.T, "delete", "pod", "-l", "app="+rig.MirrorLabels["app"])
}

func (*labelled) fireAlerts(s scene) {
	inEast, inWest := prometheus.OfAgent(s.Terminal, "east"), prometheus.OfAgent(s.Terminal, "west")
	firing := func(labels string) string {
		selector := fmt.Sprintf(`ALERTS{alertstate="firing", namespace=%q%s}`, s.namespace, labels)
		return rig.Need(inEast.Query(selector))(s.T)
	}
	isEqual := fmt.Sprintf(
		`rook_clusterset_volume_verification_different{namespace=%q, persistentvolumeclaim="data-db-0"} == 0`,
		s.namespace)
	inWest.WaitFor(isEqual)
	require.Empty(s.T, firing(""), "while all is well")

	s.copy("clone.yaml", "clone.yaml")
	s.east.kubectl("apply -f clone.yaml")
	// This overwrites the first backup of the superblock, which the application doesn't write again.
	s.west.damage(s.east.diskOf("data-db-0"), 2, 0, 4096)
	// A copy that has never been verified is due at once.
	disk := s.east.diskOf("data-db-0")
	forget := fmt.Sprintf("rados --pool %s rmomapkey rook-clusterset.verifications %s", disk.Pool, disk.Image)
	s.east.toolbox(forget)
	s.west.toolbox(forget)

	// The clone is reported before the label is changed, so its alert would fire no later than the other one.
	inEast.WaitFor(prometheus.InState(s.namespace, "clone", "new-clone"))
	s.east.kubectl("label --overwrite pvc/template rook-clusterset.io/protect=no")
	inEast.WaitFor(prometheus.Firing("VolumeNotProtected", s.namespace, "template"))
	require.Contains(s.T, s.east.kubectl("events --for=pvc/template"), "must be true or false")
	require.Empty(s.T, firing(`, persistentvolumeclaim="clone"`))
	require.NotContains(s.T, s.east.kubectl("events --for=pvc/clone"), "NotProtected")
	s.east.kubectl("label --overwrite pvc/template rook-clusterset.io/protect=false")
	s.RunPages("flatten", rig.Edit{Pattern: "restored", Text: "clone"})
	inEast.WaitFor(prometheus.InState(s.namespace, "clone", "protected") + " unless on (persistentvolumeclaim) ALERTS")

	inEast.WaitFor(prometheus.Firing("VolumeCopyDiffers", s.namespace, "data-db-0"))
	inWest.WaitFor(prometheus.Firing("VolumeCopyDiffers", s.namespace, "data-db-0"))
	const agent = "kubectl --context east -n rook-ceph %s deployment/rook-clusterset-agent %s"
	s.Run(fmt.Sprintf(agent, "scale", "--replicas=0"))
	inEast.WaitFor(`ALERTS{alertname="VolumeAgentMissing", alertstate="firing"}`)
	// The last flag counts.
	s.Run(fmt.Sprintf(agent, "patch", `--type=json -p '[{"op": "replace", "path": "/spec/replicas", "value": 1},
		{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--repair"}]'`))
	inWest.WaitFor(isEqual)
	require.Contains(s.T, s.volume("verify east west data-db-0"), "data-db-0: equal")
}

// reuseName gives a successor the name of the clone at once, so that west's agent has to delete a standby PVC.
func (*labelled) reuseName(s scene) {
	first := s.east.volumeOf("clone")
	s.east.kubectl("delete pvc/clone")
	s.Run("sed /dataSource/d clone.yaml | " + s.east.script("apply -f -"))
	s.east.waitFor("pvc/clone", ".status.phase", "Bound")
	s.west.waitFor("pvc/clone", ".spec.volumeName", s.east.volumeOf("clone"))

	s.T.Notef("%s", s.RunPages("undo-deletion", rig.Edit{Pattern: "data", Text: "pv/" + first + " --yes"}))
	require.Equal(s.T, first, s.east.volumeOf("clone"))
	s.west.waitFor("pvc/clone", ".spec.volumeName", first)
	s.east.kubectl("delete pvc/clone")
}

func (a *labelled) prepareDisaster(s scene) {
	// This PVC stays without a copy, because nothing provisions it.
	s.Run(`sed 's/name: template.*/name: uploads}/; s/: ` + s.pool + `/: none/; 1,/---/d' clone.yaml | ` +
		s.east.script("apply -f -"))
	s.east.write("db-0", "/data/newest")
	a.files = s.east.files("db-0", "/data")
	prometheus.OfAgent(s.Terminal, "west").WaitFor(fmt.Sprintf("time() - %s > %d", copyAge(s),
		time.Now().Add(10*time.Second).Unix()))
	s.Eventually("kubectl --context west -n rook-ceph exec deployment/rook-ceph-tools -- rados --pool " + s.pool +
		" listomapkeys rook-clusterset.peer-records | grep claim/" + s.namespace + "/uploads")
}

func copyAge(s scene) string {
	return fmt.Sprintf(`rook_clusterset_volume_copy_age_seconds{namespace=%q, persistentvolumeclaim="data-db-0"}`,
		s.namespace)
}

func (*labelled) awaitAlerts(s scene) {
	inWest := prometheus.OfAgent(s.Terminal, "west")
	s.east.write("db-0", "/data/lost")
	restartMirror(s)
	const unreachable = `ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}`
	inWest.WaitFor(unreachable)
	sites.KillAgent(s.Terminal, "west")
	inWest.WaitFor(fmt.Sprint("rook_clusterset_agent_last_round_timestamp_seconds > ", time.Now().Unix()+20))
	inWest.WaitFor("min_over_time(" + unreachable + "[10s]) and on () " + copyAge(s) + " > 180")
}

// startInWest shows that west manages with what its agent has learned.
func (a *labelled) startInWest(s scene, output string) {
	require.Contains(s.T, output, s.namespace+"/data-db-1: skipped: it is released")
	require.Regexp(s.T, `namespace `+s.namespace+`, which had no copy [^:]*: (\S+, )*uploads`, output)
	require.Equal(s.T, "persistentvolumeclaim/data-db-0\n", s.west.kubectl("get pvc -o name"))
	s.west.kubectl("apply -f db.yaml")
	scale(s.west, 1)
	require.Equal(s.T, a.files, s.west.files("db-0", "/data"))
	s.west.waitFor("pvc/data-db-0", ".spec.resources.requests.storage", "128Mi")
	s.west.kubectl("label pvc/data-db-0 site=west")
	s.east.kubectl("label pvc/data-db-0 site=east")
}

func (*labelled) stopInEast(s scene) {
	prometheus.OfAgent(s.Terminal, "east").WaitFor(prometheus.InState(s.namespace, "data-db-0", "problem"))
	s.east.kubectl("delete statefulset/db pvc/uploads")
	s.east.waitForDetach()
	require.Equal(s.T, "west", s.west.kubectl("get pvc/data-db-0 -o jsonpath={.metadata.labels.site}"))
}

// protectTowardsEast adds a PVC in west under the name of a released one, which is then pruned.
func (*labelled) protectTowardsEast(s scene) {
	s.east.waitFor("pvc/data-db-0", ".metadata.labels.site", "west")
	scale(s.west, 2)
	require.Empty(s.T, s.west.run("db-1", "find /data -type f"), "the new member starts with an empty volume")
	s.west.write("db-1", "/data/of-the-successor")
	s.east.waitFor("pvc/data-db-1", ".status.phase", "Bound")
	require.Equal(s.T, s.west.volumeOf("data-db-1"), s.east.volumeOf("data-db-1"))
	successor := s.west.diskOf("data-db-1")
	s.west.kubectl("delete statefulset/db")
	s.west.waitForDetach()
	sum := s.west.sum(successor)
	require.NoError(s.T, s.Until(func() error {
		if s.east.sum(successor) != sum {
			return fmt.Errorf("east doesn't have the data of %s", successor.Spec())
		}
		return nil
	}))

	s.T.Notef("%s", s.RunPages("prune", rig.Edit{Pattern: "--all", Text: "--all --yes --accept=deleted-by-mistake"}))
	// East also has the template, which has opted out.
	for i, p := range []place{s.west, s.east} {
		require.Len(s.T, strings.Fields(p.toolbox("rbd ls "+s.pool+" | grep -v -e -point-")), 2+i, p.ceph.ID)
		classes := p.kubectl("get pv -o jsonpath={.items[*].spec.storageClassName}")
		require.Equal(s.T, 2+i, strings.Count(classes, s.pool), p.ceph.ID)
	}
}
