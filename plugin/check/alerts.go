package check

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// AlertsCheck is the name of all results about the alerts. A cluster without a Prometheus has none.
const AlertsCheck = "alerts"

const (
	ruleKind    = "PrometheusRule"
	monitorKind = "ServiceMonitor"
)

var prometheusAPI = schema.GroupVersion{Group: "monitoring.coreos.com", Version: "v1"}

// prometheus is the part of a Prometheus object that decides what it loads.
type prometheus struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Rules             *metav1.LabelSelector `json:"ruleSelector"`
		RuleNamespaces    *metav1.LabelSelector `json:"ruleNamespaceSelector"`
		Monitors          *metav1.LabelSelector `json:"serviceMonitorSelector"`
		MonitorNamespaces *metav1.LabelSelector `json:"serviceMonitorNamespaceSelector"`
	} `json:"spec"`
}

func (p prometheus) String() string { return "Prometheus " + p.Namespace + "/" + p.Name }

// alerts are the rules and the monitor of the manager or of an agent, which have the same name.
type alerts struct {
	owner           string
	key             client.ObjectKey
	namespaceLabels labels.Set
	// labels has the labels of each kind that is installed.
	labels map[string]labels.Set
}

// checkAlerts returns a result for the manager, if the cluster has one, and for each volume agent. A user who may not
// look at the objects of the Prometheus operator doesn't get any.
func checkAlerts(ctx context.Context, e *Env, hasManager bool) (report Report) {
	found, err := e.alertsOutcomes(ctx, hasManager)
	if err != nil && !apierrors.IsForbidden(err) && !meta.IsNoMatchError(err) {
		found = append(found, unknown(err))
	}
	for _, o := range found {
		report = append(report, resultOf(AlertsCheck, o))
	}
	return report
}

func (e *Env) alertsOutcomes(ctx context.Context, hasManager bool) (found []outcome.Outcome, err error) {
	servers, err := e.prometheuses(ctx)
	if err != nil || len(servers) == 0 {
		return nil, err
	}
	agents, err := e.agents(ctx, e.Namespace)
	if err != nil {
		return nil, err
	}
	var all []alerts
	if hasManager {
		key := client.ObjectKey{Namespace: e.ManagerNamespace, Name: v1alpha1.Name}
		all = append(all, alerts{owner: "the manager", key: key})
	}
	for _, agent := range agents {
		all = append(all, alerts{owner: "the volume agent", key: client.ObjectKeyFromObject(agent)})
	}
	for _, a := range all {
		if err := e.readAlerts(ctx, &a); err != nil {
			return found, err
		}
		found = append(found, a.outcome(e.Installer, servers))
	}
	return found, nil
}

func (e *Env) prometheuses(ctx context.Context) ([]prometheus, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(prometheusAPI.WithKind("PrometheusList"))
	if err := e.Client.List(ctx, list); err != nil {
		return nil, kube.Failed(err, "list the Prometheus objects")
	}
	servers := make([]prometheus, len(list.Items))
	for i, item := range list.Items {
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &servers[i]); err != nil {
			return nil, fmt.Errorf("read Prometheus %s: %w", client.ObjectKeyFromObject(&item), err)
		}
	}
	return servers, nil
}

func (e *Env) readAlerts(ctx context.Context, a *alerts) error {
	namespace := &corev1.Namespace{}
	if err := e.Client.Get(ctx, client.ObjectKey{Name: a.key.Namespace}, namespace); err != nil {
		return kube.Failed(err, "read namespace %s", a.key.Namespace)
	}
	a.namespaceLabels, a.labels = namespace.Labels, map[string]labels.Set{}
	for _, kind := range []string{ruleKind, monitorKind} {
		object := kube.Object(prometheusAPI.WithKind(kind))
		if err := e.Client.Get(ctx, a.key, object); err == nil {
			a.labels[kind] = object.GetLabels()
		} else if !apierrors.IsNotFound(err) {
			return kube.Failed(err, "read %s %s", kind, a.key)
		}
	}
	return nil
}

// outcome passes if one Prometheus loads all that is installed, because rules are of no use without the metrics.
func (a alerts) outcome(installer advice.Installer, servers []prometheus) outcome.Outcome {
	if len(a.labels) == 0 {
		return outcome.Warn("Install them ("+advice.Docs+"operate/monitoring.md#install-the-alerts-and-dashboards).",
			"the cluster has %s, but the alerts of %s aren't installed", servers[0], a.owner)
	}
	objects := strings.Join(slices.Sorted(maps.Keys(a.labels)), " and ") + " " + a.key.String()
	var remedy string
	for _, p := range servers {
		missing, isInReach := a.missingFor(p)
		switch {
		case isInReach && len(missing) == 0:
			return outcome.Pass("%s selects the alerts of %s", p, a.owner)
		case isInReach && remedy == "":
			remedy = installer.Set(advice.MonitoringLabels,
				fmt.Sprintf("labels that meet the selector %q of %s", strings.Join(missing, ","), p))
		}
	}
	if remedy == "" {
		remedy = fmt.Sprintf("Let %s select rules and ServiceMonitors in namespace %s: it needs a ruleSelector and a "+
			"serviceMonitorSelector, and its ruleNamespaceSelector and serviceMonitorNamespaceSelector must match.",
			servers[0], a.key.Namespace)
	}
	return outcome.Fail(remedy, "no Prometheus selects %s, so the alerts of %s never fire", objects, a.owner)
}

// missingFor returns whether p looks for such objects in their namespace at all. If it does but their labels don't
// match, missing has all that its selectors require, because monitoring.labels replaces what the chart has found.
func (a alerts) missingFor(p prometheus) (missing []string, isInReach bool) {
	isSelected := true
	for kind, have := range a.labels {
		objects, namespaces := p.Spec.Rules, p.Spec.RuleNamespaces
		if kind == monitorKind {
			objects, namespaces = p.Spec.Monitors, p.Spec.MonitorNamespaces
		}
		isInNamespace := p.Namespace == a.key.Namespace
		if namespaces != nil {
			isInNamespace = selectorOf(namespaces).Matches(a.namespaceLabels)
		}
		selector := selectorOf(objects)
		requirements, canSelect := selector.Requirements()
		if !isInNamespace || !canSelect {
			return nil, false
		}
		isSelected = isSelected && selector.Matches(have)
		for _, r := range requirements {
			missing = append(missing, r.String())
		}
	}
	if isSelected {
		return nil, true
	}
	return slices.Compact(slices.Sorted(slices.Values(missing))), true
}

// selectorOf selects nothing for a selector that is missing or invalid, as the Prometheus operator does.
func selectorOf(s *metav1.LabelSelector) labels.Selector {
	selector, err := metav1.LabelSelectorAsSelector(s)
	if err != nil {
		return labels.Nothing()
	}
	return selector
}
