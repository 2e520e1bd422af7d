package volume

import (
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// ProtectionAnnotations returns the annotations that both PersistentVolumes get when the application uses the volume on
// this side. An empty value removes an annotation.
func (s *Side) ProtectionAnnotations(every rbd.Interval) map[string]string {
	annotations := IntervalAnnotation(every)
	annotations[v1alpha1.ReleasedAnnotation] = ""
	if s.IsDeclared() {
		annotations[v1alpha1.DeclaredAnnotation] = "true"
	}
	if s.Binding() == pvc.Claimed {
		annotations[v1alpha1.SourceMetadataAnnotation] = s.MetadataHashes()
		annotations[v1alpha1.OwnerAnnotation] = s.Operator()
	}
	return annotations
}
