package peering

import (
	"cmp"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// mirroredObject has the fields of a CephBlockPool or a CephBlockPoolRadosNamespace that are about mirroring.
type mirroredObject struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		// BlockPoolName is only set for a RADOS namespace.
		BlockPoolName string `json:"blockPoolName"`
		Mirroring     struct {
			Mode string `json:"mode"`
		} `json:"mirroring"`
		StatusCheck struct {
			Mirror struct {
				Disabled bool `json:"disabled"`
			} `json:"mirror"`
		} `json:"statusCheck"`
	} `json:"spec"`
	Status struct {
		Phase              string          `json:"phase"`
		ObservedGeneration int64           `json:"observedGeneration"`
		Mirroring          mirroringStatus `json:"mirroringStatus"`
	} `json:"status"`
}

// mirroringStatus is the result of Rook's most recent health check of a mirror.
type mirroringStatus struct {
	LastChecked string `json:"lastChecked"`
	Details     string `json:"details"`
	Summary     struct {
		Health       string `json:"health"`
		DaemonHealth string `json:"daemon_health"`
		ImageHealth  string `json:"image_health"`
	} `json:"summary"`
}

func readMirrored(u *unstructured.Unstructured) (mirroredObject, error) {
	var o mirroredObject
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &o); err != nil {
		return mirroredObject{}, fmt.Errorf("read %s %s: %w", u.GetKind(), u.GetName(), err)
	}
	return o, nil
}

// isChecked returns whether Rook checks the mirror of this pool and writes its mirroringStatus. In init-only mode, Rook
// only checks the pool's RADOS namespaces.
func (o mirroredObject) isChecked() bool {
	return !o.Spec.StatusCheck.Mirror.Disabled && o.Spec.Mirroring.Mode != "init-only"
}

// reconcileProblem describes why the current spec isn't in effect yet, or returns "" if Rook has applied it.
func (o mirroredObject) reconcileProblem() string {
	// A status without observedGeneration can't show whether it is outdated.
	if o.Status.ObservedGeneration != 0 && o.Status.ObservedGeneration < o.Generation {
		return "Rook hasn't reconciled the change yet"
	}
	if o.Status.Phase != "Ready" {
		return "it isn't ready (phase: " + cmp.Or(o.Status.Phase, "none") + ")"
	}
	return ""
}

// problem describes why the mirror isn't known to work, or returns "" if it is healthy.
func (s mirroringStatus) problem(ignoresImages bool) string {
	if s.Details != "" {
		return "Rook's health check of the mirror failed: " + s.Details
	}
	if ignoresImages && s.Summary.DaemonHealth == "OK" {
		return ""
	}
	switch s.Summary.Health {
	case "OK":
		return ""
	case "":
		return "Rook hasn't checked the mirror yet"
	}
	return fmt.Sprintf("the mirroring health is %s (daemon: %s, images: %s)",
		s.Summary.Health, s.Summary.DaemonHealth, s.Summary.ImageHealth)
}
