package connect

import (
	"cmp"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// mirroredObject has the fields of a CephBlockPool or CephFilesystem that concern its mirror.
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

// mirroringStatus is the result of Rook's last check. A pool has Summary, and a file system Daemons.
type mirroringStatus struct {
	LastChecked string `json:"lastChecked"`
	Details     string `json:"details"`
	Summary     struct {
		Health       string `json:"health"`
		DaemonHealth string `json:"daemon_health"`
		ImageHealth  string `json:"image_health"`
	} `json:"summary"`
	Daemons []struct {
		Filesystems []struct {
			Name  string       `json:"name"`
			Peers []peerStatus `json:"peers"`
		} `json:"filesystems"`
	} `json:"daemonsStatus"`
}

type peerStatus struct {
	Remote struct {
		Site string `json:"cluster_name"`
	} `json:"remote"`
	Stats struct {
		Failures   int64 `json:"failure_count"`
		Recoveries int64 `json:"recovery_count"`
	} `json:"stats"`
}

func readMirrored(u *unstructured.Unstructured) (mirroredObject, error) {
	var o mirroredObject
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &o); err != nil {
		return mirroredObject{}, fmt.Errorf("read %s %s: %w", u.GetKind(), u.GetName(), err)
	}
	return o, nil
}

// isChecked returns whether Rook writes the mirroringStatus. With the mode init-only, it does so for RADOS namespaces.
func (o mirroredObject) isChecked() bool {
	return !o.Spec.StatusCheck.Mirror.Disabled && o.Spec.Mirroring.Mode != "init-only"
}

// reconcileProblem returns why Rook has not applied the spec, or "".
func (o mirroredObject) reconcileProblem() string {
	// Each check of a file system removes observedGeneration from its status (rook v1.20).
	if o.Status.ObservedGeneration != 0 && o.Status.ObservedGeneration < o.Generation {
		return "Rook hasn't reconciled the change yet"
	}
	if o.Status.Phase != "Ready" {
		return "it isn't ready (phase: " + cmp.Or(o.Status.Phase, "none") + ")"
	}
	return ""
}

// problem returns why the status does not show a working mirror with the issuer of the token, or "".
func (s mirroringStatus) problem(issued Issued) string {
	if s.Details != "" {
		return "Rook's health check of the mirror failed: " + s.Details
	}
	if issued.Mirror.Kind == Filesystem {
		return s.filesystemProblem(issued)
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

func (s mirroringStatus) filesystemProblem(issued Issued) string {
	problem := "cephfs-mirror doesn't list the peer yet"
	for _, daemon := range s.Daemons {
		for _, filesystem := range daemon.Filesystems {
			for _, peer := range filesystem.Peers {
				if filesystem.Name != issued.Mirror.Name || peer.Remote.Site != issued.Token.field(siteField) {
					continue
				}
				if failed := peer.Stats.Failures - peer.Stats.Recoveries; failed > 0 {
					return fmt.Sprintf("cephfs-mirror reports failed directories: %d", failed)
				}
				problem = ""
			}
		}
	}
	return problem
}
