package records

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Remap follows a primary image from the moment at which it gets the settings of package mapping until its copy can be
// trusted. The settings only apply to the next mapping, and the old ones can damage the copy for as long as they last.
type Remap struct {
	// Image is the ID of the image.
	Image string `json:"image"`
	// IsListed is false while the settings are being changed. Mappings then has those that existed afterwards.
	IsListed bool `json:"isListed,omitempty"`
	Mappings
	// Ended is when all of them were first seen to be gone, or zero.
	Ended time.Time `json:"ended,omitzero"`
}

// Mappings identifies the mappings of an image. It takes both lists: a node that is away has no watch, and a client
// outside of Kubernetes has no VolumeAttachment.
type Mappings struct {
	Clients     []string    `json:"clients,omitempty"`
	Attachments []types.UID `json:"attachments,omitempty"`
}

// IsEmpty returns whether nothing has the image mapped.
func (m Mappings) IsEmpty() bool { return len(m.Clients)+len(m.Attachments) == 0 }

// Overlaps returns whether one of the mappings is among the others.
func (m Mappings) Overlaps(others Mappings) bool {
	return slices.ContainsFunc(m.Clients, func(name string) bool { return slices.Contains(others.Clients, name) }) ||
		slices.ContainsFunc(m.Attachments, func(id types.UID) bool { return slices.Contains(others.Attachments, id) })
}

// For returns the record if it is about this image, and otherwise nil.
func (r Remap) For(i rbd.Image) *Remap {
	if !i.IsWritable() || r.Image != i.ID {
		return nil
	}
	return &r
}

// AwaitsRestart returns whether an old mapping may still exist. r can be nil.
func (r *Remap) AwaitsRestart() bool { return r != nil && r.Ended.IsZero() }

// IsDone returns whether the copy has been found equal after the last write of an old mapping. Both can be nil.
func (r *Remap) IsDone(last *Verification) bool {
	return r == nil || !r.AwaitsRestart() && last != nil && last.Result == volume.Equal && last.DataTime.After(r.Ended)
}
