package gather

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// agentEvents selects the Events that the agent puts on PVCs. Those of its pod are among the Events of its namespace.
const agentEvents = "involvedObject.kind=PersistentVolumeClaim,reason=NotProtected"

// gatherAgents adds a directory for each volume agent. The archive of a cluster without an agent doesn't change.
func gatherAgents(ctx context.Context, c cluster.Connection, a *archive) {
	namespaces, err := cluster.Namespaces(ctx, c.Namespace, c.View.ClusterNamespaces)
	var agents []*appsv1.Deployment
	if err == nil {
		agents, err = cluster.Agents(ctx, c, namespaces)
	}
	if err != nil {
		a.add("agent", nil, err)
		return
	}
	for _, agent := range agents {
		gatherAgent(ctx, c, a, agent)
	}
	if len(agents) > 0 {
		events, err := c.Core.Events("").List(ctx, metav1.ListOptions{FieldSelector: agentEvents})
		a.addObject("agent/Event", events, err)
	}
}

func gatherAgent(ctx context.Context, c cluster.Connection, a *archive, agent *appsv1.Deployment) {
	directory := "agent/" + agent.Namespace + "/"
	a.addObject(directory+"Deployment", agent, nil)
	kind := schema.GroupVersionKind{Group: rook.CephGroup, Version: rook.CephAPIVersion, Kind: rook.CephClientKind}
	for _, name := range []string{v1alpha1.AgentName, v1alpha1.AgentReaderName} {
		found, err := readSelection(ctx, c, selection{kind: kind, namespace: agent.Namespace, name: name})
		if err != nil {
			a.add(directory+"CephClient-"+name+".json", nil, err)
		}
		for i := range found {
			a.addObject(directory+"CephClient-"+name, &found[i], nil)
		}
	}
	pods, err := cluster.AgentPods(ctx, c, agent)
	a.addObject(directory+"Pod", corev1.PodList{Items: pods}, err)
	for i := range pods {
		pod := &pods[i]
		for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			addLog := func(suffix string, isPrevious bool) {
				options := &corev1.PodLogOptions{
					Container: container.Name, Previous: isPrevious, LimitBytes: new(int64(maxLog)),
				}
				text, err := c.Core.Pods(pod.Namespace).GetLogs(pod.Name, options).DoRaw(ctx)
				a.add(directory+pod.Name+"-"+container.Name+suffix, text, err)
			}
			addLog(".log", false)
			if container.RestartCount > 0 {
				addLog("-previous.log", true)
			}
		}
	}
}
