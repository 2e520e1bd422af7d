package inventory_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestWhetherADaemonCanStartAgain(t *testing.T) {
	const host = corev1.LabelHostname
	onlyN1 := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchExpressions: []corev1.NodeSelectorRequirement{{Key: host, Operator: "In", Values: []string{"n1"}}},
	}}}
	pinned := corev1.PodSpec{NodeSelector: map[string]string{host: "n1"}}
	labelled := corev1.PodSpec{NodeSelector: map[string]string{"role": "storage"}}
	tolerant := *pinned.DeepCopy()
	tolerant.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	onClaim := func(name string) corev1.PodSpec {
		claim := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}
		source := corev1.VolumeSource{PersistentVolumeClaim: claim}
		return corev1.PodSpec{Volumes: []corev1.Volume{{VolumeSource: source}}}
	}
	apart := corev1.PodSpec{Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: host}},
	}}}
	affine := corev1.PodSpec{Affinity: &corev1.Affinity{
		NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: onlyN1},
	}}
	ready, cordoned := inventory.Node{IsReady: true}, inventory.Node{IsReady: true, IsCordoned: true}
	tainted := func(effect corev1.TaintEffect) inventory.Node {
		return inventory.Node{IsReady: true, Taints: []corev1.Taint{{Key: "repair", Effect: effect}}}
	}
	const isCordoned = "node n1 is cordoned"
	for name, c := range map[string]struct {
		pod corev1.PodSpec
		// n1 has the mon. Node n2 is Ready, and has another mon.
		n1     inventory.Node
		cause  string
		isGone bool
	}{
		"its node is open":            {pod: pinned, n1: ready},
		"its node is cordoned":        {pod: pinned, n1: cordoned, cause: isCordoned},
		"it tolerates that":           {pod: tolerant, n1: cordoned},
		"its node was tainted":        {pod: pinned, n1: tainted("NoSchedule"), cause: "node n1 has the taint repair"},
		"the taint is a preference":   {pod: pinned, n1: tainted("PreferNoSchedule")},
		"its node is down":            {pod: tolerant, cause: "node n1 is not Ready", isGone: true},
		"it can start elsewhere":      {n1: cordoned},
		"its affinity excludes that":  {pod: affine, n1: cordoned, cause: isCordoned},
		"its volume can follow it":    {pod: onClaim("network"), n1: cordoned},
		"its volume is local":         {pod: onClaim("local"), n1: cordoned, cause: isCordoned},
		"the other node has a mon":    {pod: apart, n1: cordoned, cause: isCordoned},
		"it may stay on its own node": {pod: apart, n1: ready},
		"its node has lost a label":   {pod: labelled, n1: ready, cause: "no node matches its placement"},
		"and is down":                 {pod: labelled, cause: "no node matches its placement", isGone: true},
	} {
		t.Run(name, func(t *testing.T) {
			c.n1.Name, c.n1.Labels = "n1", map[string]string{host: "n1"}
			scheduler := inventory.Scheduler{
				Nodes: []inventory.Node{c.n1, {Name: "n2", IsReady: true, Labels: map[string]string{host: "n2"}}},
				Pods: []inventory.Pod{
					{Deployment: "rook-ceph-mon-a", App: rook.MonApp, Node: "n1"},
					{Deployment: "rook-ceph-mon-b", App: rook.MonApp, Node: "n2"},
				},
				Volumes: map[string]*corev1.NodeSelector{"local": onlyN1},
			}
			deployment := &appsv1.Deployment{}
			deployment.Labels = map[string]string{rook.AppLabel: rook.MonApp}
			deployment.Spec.Template.Spec = c.pod
			mon := inventory.Daemon{
				Daemon:  rook.Daemon{Type: rook.Mon, ID: "a"},
				Rollout: inventory.ReadRollout(inventory.TrimDeployment(deployment)),
			}
			require.Equal(t, inventory.Unschedulable{Cause: c.cause, IsNodeGone: c.isGone}, scheduler.Check(mon))
		})
	}
}
