package mapping

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// LockMayHarm returns whether the image has yet to get its lock, and may have several writers that nobody has agreed to
// slow down. They would have to hand the lock back and forth.
func LockMayHarm(pv *corev1.PersistentVolume, i rbd.Image) bool {
	isAllowed := pv.Annotations[v1alpha1.AllowLockAnnotation] == "true"
	return !i.HasLock() && !isAllowed && slices.Contains(pv.Spec.AccessModes, corev1.ReadWriteMany)
}
