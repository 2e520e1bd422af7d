package inventory

import (
	"slices"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	schedulinghelpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Placement has the parts of a pod template that rule out nodes. It leaves out resources and topology spread
// constraints.
type Placement struct {
	// NodeSelector is how Rook ties a mon or OSD to the node that has its data.
	NodeSelector map[string]string
	NodeAffinity *corev1.NodeSelector
	Tolerations  []corev1.Toleration
	// AntiAffinityKeys has the topology keys of a required anti-affinity, by which Rook keeps daemons of one kind apart.
	AntiAffinityKeys []string
	// Claim is the name of the PVC with the store of a mon. Only its PV shows whether the mon can change its node.
	Claim string
}

// readPlacement reads the pod template of a daemon.
func readPlacement(labels map[string]string, pod *corev1.PodSpec) Placement {
	p := Placement{NodeSelector: pod.NodeSelector, Tolerations: pod.Tolerations}
	if affinity := pod.Affinity; affinity != nil && affinity.NodeAffinity != nil {
		p.NodeAffinity = affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	}
	if affinity := pod.Affinity; affinity != nil && affinity.PodAntiAffinity != nil {
		for _, term := range affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			p.AntiAffinityKeys = append(p.AntiAffinityKeys, term.TopologyKey)
		}
	}
	for i := range pod.Volumes {
		if claim := pod.Volumes[i].PersistentVolumeClaim; claim != nil && labels[rook.AppLabel] == rook.MonApp {
			p.Claim = claim.ClaimName
		}
	}
	return p
}

// writeTo is the reverse of readPlacement, for the caches.
func (p Placement) writeTo(pod *corev1.PodSpec) {
	pod.NodeSelector = p.NodeSelector
	pod.Tolerations = p.Tolerations
	if p.NodeAffinity != nil || len(p.AntiAffinityKeys) > 0 {
		apart := &corev1.PodAntiAffinity{}
		for _, key := range p.AntiAffinityKeys {
			apart.RequiredDuringSchedulingIgnoredDuringExecution = append(
				apart.RequiredDuringSchedulingIgnoredDuringExecution, corev1.PodAffinityTerm{TopologyKey: key})
		}
		pod.Affinity = &corev1.Affinity{
			NodeAffinity:    &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: p.NodeAffinity},
			PodAntiAffinity: apart,
		}
	}
	if p.Claim != "" {
		source := corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: p.Claim},
		}
		pod.Volumes = []corev1.Volume{{VolumeSource: source}}
	}
}

// Unschedulable says why no node would take a new pod of a daemon. The zero value means that one would, or that the
// nodes weren't read.
type Unschedulable struct {
	// Cause is a clause such as "node n1 is cordoned".
	Cause string
	// IsNodeGone is true if none of the nodes on which the daemon may run exists and is Ready.
	IsNodeGone bool
}

// Scheduler predicts whether the daemons of a namespace could start again.
type Scheduler struct {
	Nodes []Node
	// Pods are those of the mons, mgrs and MDS daemons.
	Pods []Pod
	// Volumes has the node affinity of the PV of each Placement.Claim that has one.
	Volumes map[string]*corev1.NodeSelector
}

// maxCauses limits the number of nodes in Unschedulable.Cause.
const maxCauses = 3

// Check returns why no node would take a new pod of the daemon.
func (s Scheduler) Check(d Daemon) Unschedulable {
	placement := d.Rollout.Placement
	result := Unschedulable{IsNodeGone: true}
	var causes []string
	for _, node := range s.Nodes {
		if !node.hasLabels(placement.NodeSelector) || !node.matches(placement.NodeAffinity) ||
			!node.matches(s.Volumes[placement.Claim]) || s.violatesAntiAffinity(d, node) {
			continue
		}
		cause := node.refusal(placement.Tolerations)
		if cause == "" {
			return Unschedulable{}
		}
		result.IsNodeGone = result.IsNodeGone && (node.IsGone || !node.IsReady)
		causes = append(causes, "node "+node.Name+" "+cause)
	}
	if len(causes) == 0 {
		causes = []string{"no node matches its placement"}
		// A label can have been removed from the node on which it still runs.
		result.IsNodeGone = !slices.ContainsFunc(s.Pods, func(pod Pod) bool {
			return pod.Deployment == d.Daemon.Name() && slices.ContainsFunc(s.Nodes, func(n Node) bool {
				return n.Name == pod.Node && n.IsReady && !n.IsGone
			})
		})
	}
	result.Cause = strings.Join(causes[:min(len(causes), maxCauses)], ", ")
	return result
}

// violatesAntiAffinity returns whether the anti-affinity of a daemon rules out a node. The selector of an anti-affinity isn't
// read. It counts as selecting the other daemons of the same type and owner, and never rules out the daemon's own node.
func (s Scheduler) violatesAntiAffinity(d Daemon, node Node) bool {
	if len(d.Rollout.Placement.AntiAffinityKeys) == 0 || len(d.Rollout.Placement.NodeSelector) > 0 {
		return false
	}
	isTaken := false
	for _, pod := range s.Pods {
		isOwn := pod.Deployment == d.Daemon.Name()
		if isOwn && pod.Node == node.Name {
			return false
		}
		isOfOtherFileSystem := d.Daemon.Type == rook.MDS && !strings.HasPrefix(pod.ID, d.Daemon.Cluster+"-")
		i := slices.IndexFunc(s.Nodes, func(n Node) bool { return n.Name == pod.Node })
		if isOwn || pod.App != d.Daemon.Type.App() || isOfOtherFileSystem || i < 0 {
			continue
		}
		isTaken = isTaken || slices.ContainsFunc(d.Rollout.Placement.AntiAffinityKeys, func(key string) bool {
			return node.Labels[key] != "" && node.Labels[key] == s.Nodes[i].Labels[key]
		})
	}
	return isTaken
}

func (n Node) hasLabels(labels map[string]string) bool {
	for key, value := range labels {
		if found, has := n.Labels[key]; !has || found != value {
			return false
		}
	}
	return true
}

// matches returns true for a nil selector. Like the scheduler, it ignores a term that is invalid.
func (n Node) matches(selector *corev1.NodeSelector) bool {
	if selector == nil {
		return true
	}
	matches, _ := nodeaffinity.NewLazyErrorNodeSelector(selector).Match(
		&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: n.Name, Labels: n.Labels}})
	return matches
}

// refusal returns why the node takes no new pod with these tolerations, in words that follow its name, or "".
func (n Node) refusal(tolerations []corev1.Toleration) string {
	tolerates := func(taint corev1.Taint) bool {
		return schedulinghelpers.TolerationsTolerateTaint(logr.Discard(), tolerations, &taint, true)
	}
	cordon := corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}
	switch {
	case n.IsGone:
		return "is being deleted or out of service"
	case !n.IsReady:
		return "is not Ready"
	case n.IsCordoned && !tolerates(cordon):
		return "is cordoned"
	}
	for _, taint := range n.Taints {
		if taint.Effect != corev1.TaintEffectPreferNoSchedule && !tolerates(taint) {
			return "has the taint " + taint.Key
		}
	}
	return ""
}
