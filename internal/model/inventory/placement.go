package inventory

import (
	"slices"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	schedulinghelpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Placement has the parts of a pod template that restrict which nodes the pod can run on. It ignores resource requests
// and topology spread constraints.
type Placement struct {
	// NodeSelector is how Rook ties a mon or OSD to the node that has its data.
	NodeSelector map[string]string
	NodeAffinity *corev1.NodeSelector
	Tolerations  []corev1.Toleration
	// AntiAffinityKeys are the topology keys of the required pod anti-affinity, with which Rook keeps daemons of the
	// same type apart.
	AntiAffinityKeys []string
	// Claim is the name of the PVC that holds a mon's store. The node affinity of its PV decides whether the mon can
	// run on another node.
	Claim string
}

// readPlacement returns the placement in a daemon's pod template. labels are those of the Deployment.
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

// writeTo is the inverse of readPlacement. It fills in the trimmed pod template that the caches keep.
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

// Unschedulable says why no node would accept a new pod of a daemon. The zero value means that some node would, or that
// the nodes weren't read.
type Unschedulable struct {
	// Cause is a clause such as "node n1 is cordoned".
	Cause string
	// IsNodeGone is true if every node on which the daemon could run is gone or isn't Ready.
	IsNodeGone bool
}

// Scheduler predicts whether a daemon's pod could be scheduled again after a restart.
type Scheduler struct {
	Nodes []Node
	// Pods are the pods of the mons, mgrs and MDS daemons.
	Pods []Pod
	// Volumes maps each Placement.Claim to the node affinity of its PV. PVs without a node affinity are left out.
	Volumes map[string]*corev1.NodeSelector
}

// maxCauses is the maximum number of nodes that Unschedulable.Cause names.
const maxCauses = 3

// Check returns why no node would accept a new pod of the daemon, or the zero value if some node would.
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
		isUnavailable := node.IsGone || !node.IsReady
		result.IsNodeGone = result.IsNodeGone && isUnavailable
		causes = append(causes, "node "+node.Name+" "+cause)
	}
	if len(causes) == 0 {
		causes = []string{"no node matches its placement"}
		// The daemon may still be running on a healthy node that has only lost a label.
		result.IsNodeGone = !slices.ContainsFunc(s.Pods, func(pod Pod) bool {
			return pod.Deployment == d.Daemon.Name() && slices.ContainsFunc(s.Nodes, func(n Node) bool {
				return n.Name == pod.Node && n.IsReady && !n.IsGone
			})
		})
	}
	result.Cause = strings.Join(causes[:min(len(causes), maxCauses)], ", ")
	return result
}

// violatesAntiAffinity reports whether the daemon's pod anti-affinity rules out the node. We don't read the
// anti-affinity's selector, but assume that it selects the other daemons of the same type and owner. The node that the
// daemon already runs on is never ruled out.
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

// matches reports whether the node satisfies the selector, which a nil selector always does. Like the Kubernetes
// scheduler, it ignores invalid terms.
func (n Node) matches(selector *corev1.NodeSelector) bool {
	if selector == nil {
		return true
	}
	matches, _ := nodeaffinity.NewLazyErrorNodeSelector(selector).Match(
		&corev1.Node{Name: n.Name, Labels: n.Labels})
	return matches
}

// refusal returns why the node wouldn't accept a new pod with these tolerations, such as "is cordoned". It returns ""
// if the node would.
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
