package check

import (
	"context"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// AgentCheck is the name of all results about the volume agent. A cluster that doesn't use the agent has none.
const AgentCheck = "volume-agent"

const runConnect = "Install the agent in both clusters, and then run the connect command for its pools (" +
	advice.Docs + "set-up/connect.md#keys-for-the-volume-agent)."

// agents returns the Deployments of the volume agent in one namespace or, for "", next to any CephCluster.
func (e *Env) agents(ctx context.Context, namespace string) ([]*appsv1.Deployment, error) {
	namespaces, err := cluster.Namespaces(ctx, namespace, e.View.ClusterNamespaces)
	if err != nil {
		return nil, err
	}
	return cluster.Agents(ctx, e.Client, namespaces)
}

// runWithoutManager is Run for a cluster that has only installed the volume agent.
func runWithoutManager(ctx context.Context, e *Env) Report {
	manager := Check{Name: "manager", Run: checkManagerIsNotNeeded}
	result := Result{Check: manager.Name, Outcome: manager.runTracked(ctx, e)}
	if result.Verdict != outcome.OK {
		result.Link = Page + "#" + AgentCheck
	}
	return slices.Concat(Report{result}, checkAgents(ctx, e), checkAlerts(ctx, e, false))
}

func checkManagerIsNotNeeded(ctx context.Context, e *Env) (outcome.Outcome, error) {
	enabled, err := e.View.EnabledNamespaces(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	if e.Namespace != "" {
		enabled = slices.DeleteFunc(enabled, func(name string) bool { return name != e.Namespace })
	}
	if len(enabled) > 0 {
		return outcome.Fail("Install it ("+cluster.InstallPage+").",
			"namespace %s is enabled for global IPs, but the manager that provides them isn't installed",
			enabled[0]), nil
	}
	return outcome.Pass("the manager isn't installed, and the volume agent doesn't need it"), nil
}

// checkAgents returns the results for each volume agent. A user who may not look for the agent doesn't get any.
func checkAgents(ctx context.Context, e *Env) (report Report) {
	add := func(found outcome.Outcome, err error) {
		if err != nil {
			found = unknown(err)
		}
		report = append(report, resultOf(AgentCheck, found))
	}
	agents, err := e.agents(ctx, e.Namespace)
	var unserved string
	if err == nil && len(agents) == 0 {
		unserved, err = e.unservedRequest(ctx)
	}
	if err != nil && !apierrors.IsForbidden(err) {
		add(outcome.Outcome{}, err)
	}
	if unserved != "" {
		add(outcome.Warn("Install the agent in the namespace of the CephCluster ("+
			advice.Docs+"use/protect.md#install-the-volume-agent).",
			"%s has the label %s=true, but no volume agent is installed to act on it", unserved,
			v1alpha1.ProtectLabel), nil)
	}
	for _, agent := range agents {
		namespace := agent.Namespace
		pods, err := cluster.AgentPods(ctx, e.Client, agent)
		add(agentPodOutcome(namespace, pods), err)
		user, err := e.findRookObject(ctx, rook.CephClientKind, namespace, v1alpha1.AgentName)
		if err == nil && isIdle(agent, user) {
			add(e.idleAgentOutcome(ctx, namespace))
			continue
		}
		add(agentUserOutcome(namespace, user), err)
		keys, err := e.readAgentKeys(ctx, namespace)
		add(keys.outcome(namespace), err)
		if user == nil {
			continue
		}
		// Only the pools that the agent manages have a cap for the mgr. The other pools in its osd caps are data pools.
		managed := rook.ClientPools(user, "mgr")
		for _, name := range rook.ClientPools(user, "osd") {
			pool, err := e.findRookObject(ctx, "CephBlockPool", namespace, name)
			if slices.Contains(managed, name) {
				add(agentPoolOutcome(namespace, name, pool, keys), err)
			} else {
				add(dataPoolOutcome(namespace, name, pool), err)
			}
		}
	}
	return report
}

// isIdle returns whether an agent waits for connect to give it pools. user is its CephClient, or nil.
func isIdle(agent *appsv1.Deployment, user *unstructured.Unstructured) bool {
	return user == nil && !kube.HasFlag(agent.Spec.Template.Spec, v1alpha1.AgentPoolFlag)
}

// idleAgentOutcome warns if an idle agent has work waiting. It leaves out what the user may not read.
func (e *Env) idleAgentOutcome(ctx context.Context, namespace string) (outcome.Outcome, error) {
	request, err := e.protectionRequest(ctx)
	if err != nil && !apierrors.IsForbidden(err) {
		return outcome.Outcome{}, err
	}
	if request != "" {
		return outcome.Warn(runConnect, "%s has the label %s=true, but the agent in namespace %s has no pools yet",
			request, v1alpha1.ProtectLabel, namespace), nil
	}
	pools := &unstructured.UnstructuredList{}
	pools.SetGroupVersionKind(schema.GroupVersionKind{
		Group: rook.CephGroup, Version: rook.CephAPIVersion, Kind: "CephBlockPoolList",
	})
	err = e.Client.List(ctx, pools, client.InNamespace(namespace))
	if err != nil && !apierrors.IsForbidden(err) && !meta.IsNoMatchError(err) {
		return outcome.Outcome{}, kube.Failed(err, "list the CephBlockPools in namespace %s", namespace)
	}
	for i := range pools.Items {
		if pool := &pools.Items[i]; hasPeer(pool) {
			return outcome.Warn(runConnect, "CephBlockPool %s/%s has a mirroring peer, but the agent has no pools yet",
				namespace, pool.GetName()), nil
		}
	}
	return outcome.Pass("the agent in namespace %s idles until you connect a pool", namespace), nil
}

// hasPeer returns whether a CephBlockPool is connected to another cluster.
func hasPeer(pool *unstructured.Unstructured) bool {
	tokens, _, _ := unstructured.NestedStringSlice(pool.Object, "spec", "mirroring", "peers", "secretNames")
	// The sender of a one-way mirror has a peer, but no token.
	peers, _, _ := unstructured.NestedSlice(pool.Object, "status", "mirroringInfo", "peers")
	return len(tokens)+len(peers) > 0
}

// unservedRequest names a Namespace or PVC that asks for protection in a cluster without any agent, or returns "".
func (e *Env) unservedRequest(ctx context.Context) (string, error) {
	if e.Namespace != "" {
		elsewhere, err := e.agents(ctx, "")
		if err != nil {
			return "", err
		}
		if len(elsewhere) > 0 {
			return "", nil
		}
	}
	return e.protectionRequest(ctx)
}

// protectionRequest names a Namespace or PVC that asks for protection, or returns "".
func (e *Env) protectionRequest(ctx context.Context) (string, error) {
	asks := client.MatchingLabels{v1alpha1.ProtectLabel: "true"}
	namespaces := &corev1.NamespaceList{}
	if err := e.Client.List(ctx, namespaces, asks); err != nil {
		return "", kube.Failed(err, "list the namespaces that ask for protection")
	}
	if len(namespaces.Items) > 0 {
		return "namespace " + namespaces.Items[0].Name, nil
	}
	claims := &corev1.PersistentVolumeClaimList{}
	if err := e.Client.List(ctx, claims, asks); err != nil {
		return "", kube.Failed(err, "list the PVCs that ask for protection")
	}
	if len(claims.Items) > 0 {
		return "PVC " + client.ObjectKeyFromObject(&claims.Items[0]).String(), nil
	}
	return "", nil
}

// findRookObject returns an object of Rook, or nil if the object or its CRD doesn't exist.
func (e *Env) findRookObject(ctx context.Context, kind, namespace, name string) (*unstructured.Unstructured, error) {
	object := kube.Object(schema.GroupVersionKind{Group: rook.CephGroup, Version: rook.CephAPIVersion, Kind: kind})
	err := e.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, object)
	if apierrors.IsNotFound(err) || meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, kube.Failed(err, "read %s %s/%s", kind, namespace, name)
	}
	return object, nil
}

func agentPodOutcome(namespace string, pods []corev1.Pod) outcome.Outcome {
	if len(pods) == 0 {
		return outcome.Fail(advice.Describe(namespace, "deployment/"+v1alpha1.AgentName).After("Find out why"),
			"the agent in namespace %s has no pod", namespace)
	}
	for i := range pods {
		if rook.IsPodServing(pods[i]) {
			return outcome.Pass("pod %s/%s is ready", namespace, pods[i].Name)
		}
	}
	return outcome.Fail(advice.Describe(namespace, "pod/"+pods[0].Name).After("Read its log, and look at its events"),
		"pod %s/%s isn't ready", namespace, pods[0].Name)
}

func agentUserOutcome(namespace string, user *unstructured.Unstructured) outcome.Outcome {
	name := namespace + "/" + v1alpha1.AgentName
	switch {
	case user == nil:
		return outcome.Fail("Apply the agent's manifest or Helm release again.",
			"CephClient %s doesn't exist, so the agent has no key for this Ceph cluster", name)
	case !rook.IsClientReady(user):
		return outcome.Fail(advice.Describe(namespace, "cephclient/"+v1alpha1.AgentName).
			After("Check that Rook's operator is running, and look at the events"), "CephClient %s isn't Ready", name)
	}
	return outcome.Pass("CephClient %s is Ready", name)
}

// agentKeys are the objects with which connect has exchanged the read-only keys. Each is nil if it doesn't exist.
type agentKeys struct {
	reader *unstructured.Unstructured
	// secret is also nil if isSecretUnread.
	secret         *metav1.PartialObjectMetadata
	isSecretUnread bool
}

// readAgentKeys only asks for the metadata of the Secret. It's no error if the user may not read Secrets.
func (e *Env) readAgentKeys(ctx context.Context, namespace string) (keys agentKeys, err error) {
	if keys.reader, err = e.findRookObject(ctx, rook.CephClientKind, namespace, v1alpha1.AgentReaderName); err != nil {
		return agentKeys{}, err
	}
	if e.SkipsSecrets {
		keys.isSecretUnread = true
		return keys, nil
	}
	secret := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: "Secret"}
	key := client.ObjectKey{Namespace: namespace, Name: v1alpha1.AgentPeerSecretName}
	switch err := e.Client.Get(ctx, key, secret); {
	case err == nil:
		keys.secret = secret
	case apierrors.IsForbidden(err):
		keys.isSecretUnread = true
	case !apierrors.IsNotFound(err):
		return agentKeys{}, kube.Failed(err, "read Secret %s", key)
	}
	return keys, nil
}

func (k agentKeys) outcome(namespace string) outcome.Outcome {
	secret, reader := namespace+"/"+v1alpha1.AgentPeerSecretName, namespace+"/"+v1alpha1.AgentReaderName
	switch {
	case k.secret == nil && !k.isSecretUnread:
		return outcome.Fail(runConnect, "Secret %s doesn't exist, so the agent can't read the other cluster", secret)
	case k.reader == nil:
		return outcome.Fail(runConnect, "CephClient %s doesn't exist, so the other cluster's agent can't read this one",
			reader)
	case k.isSecretUnread:
		return outcome.Pass("connect has created CephClient %s (Secret %s wasn't checked)", reader, secret)
	}
	return outcome.Pass("Secret %s and CephClient %s exist", secret, reader)
}

// agentPoolOutcome checks one of the agent's pools. pool is nil if it doesn't exist.
func agentPoolOutcome(namespace, name string, pool *unstructured.Unstructured, keys agentKeys) outcome.Outcome {
	if pool == nil {
		return outcome.Fail("Create the pool, or correct the agent's list of pools.",
			"the agent's pool %s isn't a CephBlockPool in namespace %s", name, namespace)
	}
	isEnabled, _, _ := unstructured.NestedBool(pool.Object, "spec", "mirroring", "enabled")
	switch {
	case !isEnabled:
		return outcome.Fail(runConnect, "mirroring isn't enabled for CephBlockPool %s/%s", namespace, name)
	case !hasPeer(pool):
		return outcome.Fail(runConnect, "CephBlockPool %s/%s has no mirroring peer", namespace, name)
	case keys.reader != nil && !slices.Contains(rook.ClientPools(keys.reader, "osd"), name):
		return outcome.Fail(runConnect, "the other cluster's agent isn't allowed to read CephBlockPool %s/%s",
			namespace, name)
	}
	return outcome.Pass("CephBlockPool %s/%s is mirrored", namespace, name)
}

// dataPoolOutcome checks one of the agent's data pools, which isn't mirrored itself. pool is nil if it doesn't exist.
func dataPoolOutcome(namespace, name string, pool *unstructured.Unstructured) outcome.Outcome {
	if pool == nil {
		return outcome.Warn("Create the pool, or correct the agent's list of data pools.",
			"the agent's data pool %s isn't a CephBlockPool in namespace %s", name, namespace)
	}
	return outcome.Pass("the data pool %s/%s exists", namespace, name)
}

// agentRemains returns what check --uninstall reports about the volume agent in a namespace. It leaves out what the
// user may not read.
func agentRemains(ctx context.Context, e *Env, namespace string, isUninstalled bool) (report Report) {
	agents, err := e.agents(ctx, namespace)
	var user *unstructured.Unstructured
	if err == nil {
		user, err = e.findRookObject(ctx, rook.CephClientKind, namespace, v1alpha1.AgentName)
	}
	if err == nil && len(agents) > 0 && isIdle(agents[0], user) && !isUninstalled {
		// Nothing depends on an idle agent, which usually goes with the rest of the installation.
		return nil
	}
	var keys agentKeys
	if err == nil && len(agents) == 0 {
		keys, err = e.readAgentKeys(ctx, namespace)
	}
	if err != nil && !apierrors.IsForbidden(err) {
		return Report{uninstallResult(AgentCheck, unknown(err))}
	}
	if len(agents) > 0 {
		return Report{uninstallResult(AgentCheck, outcome.Warn(
			"Remove the agent first, unless you want to keep it ("+UninstallPage+"#uninstall-the-volume-agent). "+
				"Mirroring continues without it, but new PVCs aren't protected and no copy is verified. "+
				"Snapshots are also less frequent until you run volume protect again.",
			"the volume agent is still installed in namespace %s", namespace))}
	}
	if user != nil && v1alpha1.IsManaged(user.GetLabels()) {
		report = append(report, uninstallResult("agent-keys", outcome.Warn(
			advice.DeleteAgentUser(namespace).After("Revoke that key"),
			"the volume agent in namespace %s is gone, but its key can still write to %s", namespace,
			strings.Join(rook.ClientPools(user, "osd"), ", "))))
	}
	if keys.reader != nil && v1alpha1.IsManaged(keys.reader.GetLabels()) {
		report = append(report, uninstallResult("agent-keys", outcome.Warn(
			advice.DeleteAgentReader(namespace).After("Revoke that key"),
			"the volume agent in namespace %s is gone, but the other cluster still has a key to read %s", namespace,
			strings.Join(rook.ClientPools(keys.reader, "osd"), ", "))))
	}
	if keys.secret != nil && v1alpha1.IsManaged(keys.secret.Labels) {
		report = append(report, uninstallResult("agent-keys", outcome.Warn(
			advice.DeleteAgentSecret(namespace).After("Delete the Secret"),
			"the volume agent in namespace %s is gone, but Secret %s still has its key for the other cluster",
			namespace, v1alpha1.AgentPeerSecretName)))
	}
	return report
}
