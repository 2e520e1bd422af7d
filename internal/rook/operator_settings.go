package rook

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// The settings of Rook's operator that replace the timeout and the interval of the mon health check in every
// CephCluster (rook v1.21 pkg/operator/ceph/cluster/mon/health.go).
const (
	MonTimeoutSetting  = "ROOK_MON_OUT_TIMEOUT"
	MonIntervalSetting = "ROOK_MON_HEALTHCHECK_INTERVAL"
)

// operatorSettings are the only ones that the caches keep.
var operatorSettings = []string{enforceHostNetwork, MonTimeoutSetting, MonIntervalSetting, ownNamespaceOnly}

// OperatorSetting is a setting of Rook's operator. Its Value is empty if it isn't set.
type OperatorSetting struct {
	Value string
	// Source names the setting and its object, for use in messages.
	Source string
}

// OfOperator returns a setting of Rook's operator. Like Rook, it prefers the ConfigMap to the environment (rook v1.20
// pkg/operator/k8sutil/configmap.go).
func (s Settings) OfOperator(name string) OperatorSetting {
	if c := s.OperatorConfig; c != nil {
		if value, isSet := c.Data[name]; isSet {
			return OperatorSetting{value, name + " in ConfigMap " + c.Namespace + "/" + c.Name}
		}
	}
	if d := s.Operator; d != nil {
		if value, isSet := operatorEnv(d, name); isSet {
			return OperatorSetting{value, name + " in Deployment " + d.Namespace + "/" + d.Name}
		}
	}
	return OperatorSetting{}
}

// operatorEnv returns the last value that a container of the Deployment gives to a variable.
func operatorEnv(d *appsv1.Deployment, name string) (value string, isSet bool) {
	for _, c := range slices.Backward(d.Spec.Template.Spec.Containers) {
		for _, e := range slices.Backward(c.Env) {
			if e.Name == name {
				return e.Value, true
			}
		}
	}
	return "", false
}

// TrimOperator reduces the Deployment of Rook's operator to the fields that Settings reads.
func TrimOperator(d *appsv1.Deployment) *appsv1.Deployment {
	trimmed := &appsv1.Deployment{ObjectMeta: TrimMeta(d.ObjectMeta, OperatorLabel)}
	trimmed.Spec.Replicas = d.Spec.Replicas
	var env []corev1.EnvVar
	for _, name := range operatorSettings {
		if value, isSet := operatorEnv(d, name); isSet && len(value) <= MaxText {
			env = append(env, corev1.EnvVar{Name: name, Value: value})
		}
	}
	if len(env) > 0 {
		trimmed.Spec.Template.Spec.Containers = []corev1.Container{{Env: env}}
	}
	return trimmed
}
