package rehearse

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Some network plugins ignore NetworkPolicies, so each command tests once that they are enforced. The probe, a pod
// under the real policies of a rehearsal's namespace, tries to connect to the mons of the same cluster. The control is
// the same script in Rook's toolbox, to which those policies don't apply. It runs before and after the probe, so a mon
// that is down doesn't pass for a policy.

const (
	// maxTargets limits the mons that the test connects to, and maxAttempts the namespaces that may reject the probe.
	maxTargets  = 3
	maxAttempts = 3
)

// enforcementTest runs beside the other steps of the command.
type enforcementTest struct {
	// doubt is nil if the test has passed. It is set when done is closed.
	doubt  *volume.Doubt
	done   chan struct{}
	cancel context.CancelFunc
}

// connections is the output of probe.sh.
type connections struct {
	Tried    []string `json:"tried"`
	Answered []string `json:"answered"`
}

func parseConnections(text string) (connections, error) {
	var found connections
	if json.Unmarshal([]byte(text), &found) != nil || found.Tried == nil {
		return found, fmt.Errorf("the test has printed %q instead of a result",
			reason.Shorten(reason.Foreign(text), 200))
	}
	return found, nil
}

// startTest starts the test once the namespaces exist. The caller has to call stopTest.
func (s *site) startTest(ctx context.Context, volumes []*rehearsedVolume) error {
	if s.DryRun {
		s.Inform("A dry run doesn't test whether %s enforces NetworkPolicies.", s.cluster.Name)
		return nil
	}
	s.FlushProgress()
	s.Print(fmt.Sprintf("Testing whether %s enforces NetworkPolicies.", s.cluster.Name))
	var namespaces []string
	for _, n := range s.namespaces {
		namespaces = append(namespaces, n.into)
	}
	rookNamespace := volumes[0].To.RookNamespace
	// If the user may not list namespaces, the probe gets a fixed user.
	ofRook, _ := s.target.Namespace(ctx, rookNamespace)
	ctx, cancel := context.WithCancel(ctx)
	s.test = &enforcementTest{done: make(chan struct{}), cancel: cancel}
	go func() {
		defer close(s.test.done)
		leftovers := volume.Filter(listProbes(ctx, s.cluster.Client, s.intoFor(s.Namespace)), isOver)
		s.test.doubt = s.testEnforcement(ctx, namespaces, rookNamespace, pvc.AssignsUserIDs(ofRook))
		// If the command of such a pod still runs, it has read the result by now.
		for _, pod := range leftovers {
			removeProbe(ctx, s.Runner, s.cluster.Client, &pod)
		}
	}()
	return nil
}

// stopTest returns when the probe has been removed.
func (s *site) stopTest() {
	if s.test != nil {
		s.test.cancel()
		<-s.test.done
	}
}

// awaitTest returns the doubt of the test, or nil if it has passed.
func (s *site) awaitTest(ctx context.Context) (*volume.Doubt, error) {
	<-s.test.done
	return s.test.doubt, context.Cause(ctx)
}

func (s *site) testEnforcement(
	ctx context.Context, namespaces []string, rookNamespace string, assignsUsers bool,
) *volume.Doubt {
	candidates := s.strictestOf(ctx, namespaces)
	if len(candidates) == 0 {
		return s.untested(errors.New("no namespace of the rehearsal had policies that isolate it"))
	}
	tools, targets, err := s.findTargets(ctx, rookNamespace)
	if err == nil {
		targets, err = s.control(ctx, tools, targets)
	}
	if err != nil {
		return s.untested(err)
	}
	var namespace, output string
	for _, namespace = range candidates {
		output, err = runProbe(ctx, s.Runner, s.cluster.Client, newProbe(namespace, tools, targets, assignsUsers))
		if _, isRejected := errors.AsType[rejectedError](err); !isRejected {
			break
		}
	}
	if err != nil {
		return s.untested(err)
	}
	probed, err := parseConnections(output)
	switch {
	case err != nil:
		return s.untested(err)
	case len(probed.Answered) > 0:
		return s.gotThrough(ctx, namespace, probed.Answered[0])
	case len(probed.Tried) == 0:
		return s.untested(errors.New("the only mon that answers has the address of the node on which the test's pod " +
			"ran, and policies don't have to block that"))
	}
	if _, err := s.control(ctx, tools, probed.Tried); err != nil {
		return s.untested(err)
	}
	return nil
}

// strictestOf returns the namespaces for the probe. It prefers those whose policies allow nothing, because another one
// can let the probe through although the policies are enforced.
func (s *site) strictestOf(ctx context.Context, namespaces []string) []string {
	var closed, others []string
	for _, namespace := range namespaces {
		switch policies, err := s.policiesOf(ctx, namespace); {
		case err != nil || !isolationOf(policies).isIsolated():
		case firstAllowing(policies) == "":
			closed = append(closed, namespace)
		default:
			others = append(others, namespace)
		}
		if len(closed) == maxAttempts {
			break
		}
	}
	all := slices.Concat(closed, others)
	return all[:min(len(all), maxAttempts)]
}

// findTargets returns the toolbox and the addresses of the mons.
func (s *site) findTargets(ctx context.Context, rookNamespace string) (corev1.Pod, []string, error) {
	byLabel, err := labels.Parse(fmt.Sprintf("%s in (%s, %s)", rook.AppLabel, rook.MonApp, toolbox.App))
	if err != nil {
		return corev1.Pod{}, nil, err
	}
	// Rook's namespace can have thousands of pods, so they are only all listed if the toolbox lacks its label.
	for _, selector := range []labels.Selector{byLabel, labels.Everything()} {
		list := &corev1.PodList{}
		err := s.cluster.Client.List(ctx, list, client.InNamespace(rookNamespace),
			client.MatchingLabelsSelector{Selector: selector})
		if err != nil {
			return corev1.Pod{}, nil, fmt.Errorf("the pods of namespace %s can't be listed: %w", rookNamespace, err)
		}
		pods := volume.Filter(list.Items, rook.IsPodServing)
		if i := slices.IndexFunc(pods, toolbox.Is); i >= 0 {
			return pods[i], targetsAmong(pods), nil
		}
	}
	return corev1.Pod{}, nil, fmt.Errorf("namespace %s has %w", rookNamespace, toolbox.ErrMissing)
}

// targetsAmong returns arguments for probe.sh. They have the addresses of pods, because a Service or a global IP can
// lead anywhere, also to the probe's own node.
func targetsAmong(pods []corev1.Pod) []string {
	var targets []string
	for _, pod := range pods {
		isMon := pod.Labels[rook.AppLabel] == rook.MonApp && len(pod.Spec.Containers[0].Ports) > 0
		if !isMon || pod.Status.PodIP == "" {
			continue
		}
		var node string
		if pod.Spec.HostNetwork {
			node = pod.Spec.NodeName
		}
		port := pod.Spec.Containers[0].Ports[0].ContainerPort
		targets = append(targets, fmt.Sprintf("%s,%d,%s", pod.Status.PodIP, port, node))
	}
	return targets[:min(len(targets), maxTargets)]
}

// control returns the targets that answer the toolbox, and an error if none does.
func (s *site) control(ctx context.Context, tools corev1.Pod, targets []string) ([]string, error) {
	if len(targets) == 0 {
		return nil, fmt.Errorf("namespace %s has no ready mon to connect to", tools.Namespace)
	}
	output, err := s.cluster.Exec(ctx, tools, nil, probeCommand(0, targets)...)
	if err != nil {
		return nil, fmt.Errorf("the control in the toolbox has failed: %s", reason.Foreign(err.Error()))
	}
	found, err := parseConnections(string(output))
	if err == nil && len(found.Answered) == 0 {
		err = errors.New("the pods of the mons don't answer the toolbox, which is the control without the policy")
	}
	return found.Answered, err
}

func (s *site) untested(cause error) *volume.Doubt {
	return &volume.Doubt{
		Kind: volume.NotIsolatedDoubt,
		Text: fmt.Sprintf("the application might send real mail or write to real backups, because the command "+
			"couldn't test whether %s enforces NetworkPolicies: %v", s.cluster.Name, cause),
		Remedy: "To see what the test needs, read " + testPage,
	}
}

func (s *site) gotThrough(ctx context.Context, namespace, target string) *volume.Doubt {
	address, rest, _ := strings.Cut(target, ",")
	port, _, _ := strings.Cut(rest, ",")
	fact := fmt.Sprintf("a test pod in namespace %s has connected to the mon at %s", namespace,
		reason.Foreign(net.JoinHostPort(address, port)))
	doubt := &volume.Doubt{
		Kind: volume.NotIsolatedDoubt,
		Text: fmt.Sprintf("%s doesn't enforce NetworkPolicies, so the application could send real mail or write to "+
			"real backups: %s", s.cluster.Name, fact),
		Remedy: "Install a network plugin that enforces them, or first isolate the application in another way",
	}
	// If the policies can't be listed again, they count as unchanged.
	policies, _ := s.policiesOf(ctx, namespace)
	if name := firstAllowing(policies); name != "" {
		doubt.Text = fmt.Sprintf("%s, so the application might send real mail or write to real backups. Either a "+
			"NetworkPolicy such as %s allows that connection, or %s doesn't enforce NetworkPolicies", fact, name,
			s.cluster.Name)
		doubt.Remedy = "To find out which, only leave the policy from " + policyPage
	}
	return doubt
}
