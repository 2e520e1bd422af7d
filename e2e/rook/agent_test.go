package rook_test

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

//go:embed testdata/stateful-set.yaml
var statefulSet string

// agentSteps runs the blocks of docs/use/protect.md with a StatefulSet, and gives the alerts to a real Prometheus.
func (p *part) agentSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("agent", "each cluster gets an agent, which can only read the other one", p.installAgents),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver", p.addGuestsWithDriver),
		rig.NewStep("follow", "a StatefulSet is scaled up, resized and scaled down", p.followStatefulSet),
		rig.NewStep("alerts", "a wrong label, a damaged copy and a missing agent fire alerts, but a new clone doesn't",
			p.fireAlerts),
		rig.NewStep("mon", "the agent follows a mon of its peer that Rook replaces", p.replacePeerMon),
		rig.NewStep("disaster", "alerts fire while east is cut off, and the StatefulSet starts in west",
			p.forceStatefulSet),
		rig.NewStep("resync", "a new PVC in west is protected towards east, and a released one is pruned",
			p.protectTowardsEast),
		rig.NewStep("revoke", "disconnect revokes the keys of the agents", p.revokeAgents),
	}
}

// eventually repeats a script until it succeeds.
func eventually(t rig.Terminal, script string) {
	require.NoError(t.Pt, rig.Until(t.Ctx, func() error {
		_, err := t.Try(script)
		if err != nil {
			time.Sleep(3 * time.Second)
		}
		return err
	}))
}

// inAgent returns the command that runs a program of Ceph in the agent's pod, with the key for the peer.
func inAgent(context string) string {
	return "kubectl --context " + context + " -n rook-ceph exec deployment/rook-clusterset-agent -c agent -- " +
		`bash -c 'CEPH_CONF=$(echo /tmp/ceph*/peer/ceph.conf) CEPH_ARGS=--id=$(cat /etc/agent/peer/userID) "$@"' - `
}

// startAgents installs the agents for the pool of the quick start with shorter rounds, and exchanges their keys.
func (p *part) startAgents(t rig.Terminal) {
	t.Run(`sed -i 's/--period=30s/--period=10s/; s/replicapool/mirrored/g' manifests/agent.yaml`)
	t.Run(`sed -i 's|quay.io/ceph/ceph:.*|` + node.CephImage + `|' manifests/agent.yaml`)
	t.RunPages("install-agent")
	t.RunPages("connect-agents")
}

func (p *part) installAgents(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	p.startAgents(t)
	t.Run(`for c in east west; do
		kubectl --context $c -n rook-ceph expose deployment/rook-clusterset-agent --name=scraped --port=8080
		kubectl rook-clusterset check --context $c -n rook-ceph | grep 'ok.*volume-agent'
	done`)
	for _, c := range p.Clusters() {
		eventually(t, inAgent(c.ID)+"rados --pool mirrored stat rook-clusterset.records")
	}
	_, err := t.Try(inAgent("east") + "rados --pool mirrored create written-by-east")
	require.ErrorContains(pt, err, "Operation not permitted")
	_, err = t.Try(inAgent("east") + "ceph config-key dump")
	require.ErrorContains(pt, err, "denied")
}

// shop is the namespace of the StatefulSet in one cluster.
type shop struct {
	terminal rig.Terminal
	context  string
}

func (s shop) script(arguments string) string {
	return "kubectl --context " + s.context + " -n shop " + arguments
}

func (s shop) kubectl(arguments string) string { return s.terminal.Run(s.script(arguments)) }

// waitFor waits until a field of an object has a value.
func (s shop) waitFor(object, field, value string) {
	get := s.script("get " + object + " -o jsonpath='{" + field + "}'")
	eventually(s.terminal, fmt.Sprintf(`test "$(%s)" = %q`, get, value))
}

func (s shop) scale(replicas int) {
	s.kubectl(fmt.Sprint("scale statefulset/db --replicas=", replicas))
	if replicas > 0 {
		s.waitFor("statefulset/db", ".status.readyReplicas", fmt.Sprint(replicas))
	}
}

// write adds a file with random data in a pod, and returns the checksums of all its files.
func (s shop) write(pod, name string) string {
	s.kubectl("exec " + pod + " -- sh -ec 'head -c 65536 /dev/urandom >/data/" + name + "; sync'")
	return s.files(pod)
}

func (s shop) files(pod string) string {
	return s.kubectl("exec " + pod + " -- sh -ec 'find /data -type f -exec md5sum {} + | sort'")
}

func (s shop) volumeOf(claim string) string {
	return "pv/" + s.kubectl("get pvc/"+claim+" -o jsonpath={.spec.volumeName}")
}

func killAgent(t rig.Terminal, context string) {
	t.Run("kubectl --context " + context + " -n rook-ceph delete pod --grace-period=0 --force " +
		"-l app.kubernetes.io/name=rook-clusterset-agent")
}

func (p *part) followStatefulSet(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	east, west := shop{t, "east"}, shop{t, "west"}
	t.RunPages("label-namespace", rig.Edit{Pattern: "5m", Text: "1m"})
	t.Write("db.yaml", statefulSet)
	east.kubectl("apply -f db.yaml")
	east.scale(2)
	east.write("db-1", "of-db-1")
	for _, claim := range []string{"data-db-0", "data-db-1"} {
		west.waitFor("pvc/"+claim, ".status.phase", "Bound")
		require.Equal(pt, east.volumeOf(claim), west.volumeOf(claim))
	}
	p.Data = p.East.VolumeIn(ctx, pt, "shop", "data-db-0")

	east.kubectl(`patch pvc/data-db-0 -p '{"spec":{"resources":{"requests":{"storage":"128Mi"}}}}'`)
	east.kubectl("label pvc/data-db-0 role=primary")
	killAgent(t, "west")
	west.waitFor(east.volumeOf("data-db-0"), ".spec.capacity.storage", "128Mi")
	west.waitFor("pvc/data-db-0", ".metadata.labels.role", "primary")

	released := east.volumeOf("data-db-1")
	east.kubectl("label pvc/data-db-0 role-")
	east.scale(1)
	west.waitFor("pvc/data-db-0", ".metadata.labels.role", "")
	eventually(t, west.script("get "+released+" -o yaml | grep rook-clusterset.io/released"))
	status := t.RunPages("agent-status")
	pt.Notef("%s", status)
	require.Regexp(pt, `data-db-0 +east +west .* protected`, status)
	require.Regexp(pt, `data-db-1 +east .* released`, status)
}

const clonedClaim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: clone}
spec:
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 64Mi}}
  dataSource: {kind: PersistentVolumeClaim, name: template}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: template, labels: {rook-clusterset.io/protect: "false"}}
spec: {storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
`

func (p *part) fireAlerts(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	east := shop{t, "east"}
	// The agent would repair the copy before the alert fires. A later flag overrides this one.
	p.EastCeph.Kubectl(ctx, pt, "patch", "deployment/rook-clusterset-agent", "--type=json", "-p",
		`[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--repair=false"}]`)
	p.EastCeph.Kubectl(ctx, pt, "rollout", "status", "deployment/rook-clusterset-agent")
	inEast, inWest := scrapeAgent(p.East, t), scrapeAgent(p.West, t)
	inWest.waitFor(`rook_clusterset_volume_verification_different{persistentvolumeclaim="data-db-0"} == 0`)
	require.Empty(pt, rig.Need(inEast.query(`ALERTS{alertstate="firing"}`))(pt), "while all is well")

	t.Write("clone.yaml", clonedClaim)
	east.kubectl("apply -f clone.yaml")
	var info struct {
		Prefix string `json:"block_name_prefix"`
	}
	described := rig.Need(p.WestCeph.Shell.Run(ctx, nil, "rbd", "info", "--format=json", p.Data.Spec()))(pt)
	require.NoError(pt, json.Unmarshal([]byte(described), &info))
	// This overwrites the first backup of the superblock, which the application doesn't write again.
	rig.Need(p.WestCeph.Shell.Run(ctx, bytes.NewReader(bytes.Repeat([]byte("x"), 4096)), "rados", "--pool", p.Data.Pool,
		"put", info.Prefix+".0000000000000002", "-", "--offset", "0"))(pt)
	p.WestCeph.Kubectl(ctx, pt, "delete", "pod", "-l", "app="+rig.MirrorLabels["app"])

	// The clone is reported before the label is changed, so its alert would fire no later than the other one.
	inEast.waitFor(inState("clone", "new-clone"))
	east.kubectl("label --overwrite pvc/template rook-clusterset.io/protect=no")
	inEast.waitFor(firing("VolumeNotProtected", "template"))
	require.Contains(pt, east.kubectl("events --for=pvc/template"), "must be true or false")
	require.Empty(pt, rig.Need(inEast.query(`ALERTS{persistentvolumeclaim="clone", alertstate="firing"}`))(pt))
	require.NotContains(pt, east.kubectl("events --for=pvc/clone"), "NotProtected")
	east.kubectl("label --overwrite pvc/template rook-clusterset.io/protect=false")
	t.RunPages("flatten", rig.Edit{Pattern: "restored", Text: "clone"})
	inEast.waitFor(inState("clone", "protected") + " unless on (persistentvolumeclaim) ALERTS")

	inEast.waitFor(firing("VolumeCopyDiffers", "data-db-0"))
	inWest.waitFor(firing("VolumeCopyDiffers", "data-db-0"))
	p.EastCeph.Kubectl(ctx, pt, "scale", "deployment/rook-clusterset-agent", "--replicas=0")
	inEast.waitFor(`ALERTS{alertname="VolumeAgentMissing", alertstate="firing"}`)
	p.EastCeph.Kubectl(ctx, pt, "patch", "deployment/rook-clusterset-agent", "--type=json", "-p",
		`[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--repair"},
		  {"op": "replace", "path": "/spec/replicas", "value": 1}]`)
	inWest.waitFor(`rook_clusterset_volume_verification_different{persistentvolumeclaim="data-db-0"} == 0`)
	require.Contains(pt, t.Run("kubectl rook-clusterset volume verify east west -n shop data-db-0"), "equal")

	// A successor gets the name of the clone at once, so west's agent has to delete a standby PVC.
	first := east.volumeOf("clone")
	east.kubectl("delete pvc/clone")
	t.Run("sed /dataSource/d clone.yaml | " + east.script("apply -f -"))
	east.waitFor("pvc/clone", ".status.phase", "Bound")
	shop{t, "west"}.waitFor("pvc/clone", ".spec.volumeName", strings.TrimPrefix(east.volumeOf("clone"), "pv/"))

	pt.Notef("%s", t.RunPages("undo-deletion", rig.Edit{Pattern: "data", Text: first + " --yes"}))
	require.Equal(pt, first, east.volumeOf("clone"))
	shop{t, "west"}.waitFor("pvc/clone", ".spec.volumeName", strings.TrimPrefix(first, "pv/"))
	east.kubectl("delete pvc/clone")
}

func (p *part) replacePeerMon(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	p.WestCeph.Kubectl(ctx, pt, "patch", "cephcluster/my-cluster", "--type=merge", "-p", "spec: {"+fastFailover+"}")
	// A reconcile would wait for the stopped mon instead of replacing it.
	waitForIdleRook(ctx, pt, p.WestCeph)
	waitForReconcile(ctx, pt, p.WestCeph)
	require.NoError(pt, p.WestCeph.FailOver(ctx, "c"))
	added := rig.Need(realceph.MonDump(ctx, p.WestCeph.Shell))(pt)["d"].Addr()
	knowsMon := inAgent("east") + "sh -c 'grep -F " + added.String() + ": $CEPH_CONF'"
	eventually(t, knowsMon)
	killAgent(t, "east")
	eventually(t, knowsMon)
	scrapeAgent(p.East, t).waitFor(inState("data-db-0", "protected"))
}

func (p *part) forceStatefulSet(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	east, west, inWest := shop{t, "east"}, shop{t, "west"}, scrapeAgent(p.West, t)
	// This PVC stays without a copy, because nothing provisions it.
	t.Run(`sed 's/name: template.*/name: uploads}/; s/: mirrored/: other/; 1,/---/d' clone.yaml | ` +
		east.script("apply -f -"))
	files := east.write("db-0", "newest")
	inWest.waitFor(fmt.Sprintf(
		`time() - rook_clusterset_volume_copy_age_seconds{persistentvolumeclaim="data-db-0"} > %d`,
		time.Now().Add(10*time.Second).Unix()))
	eventually(t, "kubectl --context west -n rook-ceph exec deployment/rook-ceph-tools -- "+
		"rados --pool mirrored listomapkeys rook-clusterset.peer-records | grep claim/shop/uploads")

	t.On(p.routerOf(p.East)).Run("iptables -w -P FORWARD DROP")
	east.write("db-0", "lost")
	p.WestCeph.Kubectl(ctx, pt, "delete", "pod", "-l", "app="+rig.MirrorLabels["app"], "--grace-period=1")
	inWest.waitFor(firing("VolumeVerificationOverdue", "data-db-0"))
	inWest.waitFor(firing("VolumeCopyTooOld", "data-db-0"))
	killAgent(t, "west")
	inWest.waitFor(fmt.Sprint("rook_clusterset_agent_last_round_timestamp_seconds > ", time.Now().Unix()+20))
	inWest.waitFor("min_over_time(" + firing("VolumeCopyTooOld", "data-db-0") + "[10s]) and on " +
		"(persistentvolumeclaim) rook_clusterset_volume_copy_age_seconds > 180")

	// West has to manage with what it has learned, so the command doesn't get to see east.
	out := t.RunPages("forced-failover", withoutTerminal, rig.Edit{Pattern: "east", Text: "gone"})
	pt.Notef("%s", out)
	require.Contains(pt, rig.OneLine(out), "shop/data-db-1: skipped: it is released")
	require.Regexp(pt, `namespace shop, which had no copy [^:]*: (\S+, )*uploads`, rig.OneLine(out))
	require.Equal(pt, "persistentvolumeclaim/data-db-0\n", west.kubectl("get pvc -o name"))
	west.kubectl("apply -f db.yaml")
	west.scale(1)
	require.Equal(pt, files, west.files("db-0"))
	west.waitFor("pvc/data-db-0", ".spec.resources.requests.storage", "128Mi")
}

func (p *part) protectTowardsEast(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	east, west, inEast := shop{t, "east"}, shop{t, "west"}, scrapeAgent(p.East, t)
	west.kubectl("label pvc/data-db-0 site=west")
	east.kubectl("label pvc/data-db-0 site=east")
	t.On(p.routerOf(p.East)).Run("iptables -w -P FORWARD ACCEPT")
	inEast.waitFor(inState("data-db-0", "problem"))
	east.kubectl("delete statefulset/db pvc/uploads")
	waitForDetach(ctx, pt, p.East)
	require.Equal(pt, "west", west.kubectl("get pvc/data-db-0 -o jsonpath={.metadata.labels.site}"))
	t.RunPages("repair-east", withoutTerminal)
	east.waitFor("pvc/data-db-0", ".metadata.labels.site", "west")

	west.scale(2)
	require.Empty(pt, west.files("db-1"), "the new member starts with an empty volume")
	west.write("db-1", "of-the-successor")
	east.waitFor("pvc/data-db-1", ".status.phase", "Bound")
	require.Equal(pt, west.volumeOf("data-db-1"), east.volumeOf("data-db-1"))
	successor := p.West.VolumeIn(ctx, pt, "shop", "data-db-1")
	west.kubectl("delete statefulset/db")
	waitForDetach(ctx, pt, p.West)
	sum := p.WestCeph.ImageSum(ctx, pt, successor)
	require.NoError(pt, rig.Until(ctx, func() error {
		if p.EastCeph.ImageSum(ctx, pt, successor) != sum {
			return fmt.Errorf("east doesn't have the data of %s", successor.Spec())
		}
		return nil
	}))

	pt.Notef("%s", t.RunPages("prune",
		rig.Edit{Pattern: "--all", Text: "--all --yes --accept=deleted-by-mistake"}))
	// East also has the template, which has opted out.
	for c, count := range map[*rig.CephCluster]int{p.EastCeph: 3, p.WestCeph: 2} {
		require.Len(pt, strings.Fields(rig.Need(c.Shell.Run(ctx, nil, "rbd", "ls", "mirrored"))(pt)), count, c.ID)
		require.Len(pt, strings.Fields(t.Run("kubectl --context "+c.ID+" get pv -o name")), count, c.ID)
	}
}

func (p *part) revokeAgents(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.RunPages("disconnect")
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		users := rig.Need(c.Shell.Run(ctx, nil, "sh", "-c", "ceph auth ls | grep ^client"))(pt)
		require.Contains(pt, users, "client.rook-clusterset-agent\n")
		require.NotContains(pt, users, "reader")
		require.NotContains(pt, c.Kubectl(ctx, pt, "get", "secrets", "-o", "name"), "rook-clusterset-agent-peer")
	}
}
