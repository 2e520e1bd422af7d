package records

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Restore describes the last command that took an image back to a recovery point, or began to. With it, the next run
// keeps to the same point, and leaves a volume alone that is finished.
type Restore struct {
	// ImageID is that of the volume's image. It is empty until a volume whose image was deleted has a new one.
	ImageID string `json:"imageID,omitempty"`
	// Point is the name of the point's image, and Data is the time of its data.
	Point string       `json:"point"`
	Data  rbd.DataTime `json:"data"`
	// AsOf and IsOfSet are as in rbd.SavedPoint. Ago is set if the user has given AsOf as a time before now.
	AsOf    time.Time     `json:"asOf"`
	Ago     time.Duration `json:"agoNanoseconds,omitempty"`
	IsOfSet bool          `json:"ofSet,omitempty"`
	// Returns is true for volume restore, which gives the volume back to the other cluster afterwards.
	Returns bool `json:"returns,omitempty"`
	// IsWritten becomes true when the image has the point's data, before any pod can mount it.
	IsWritten bool `json:"written,omitempty"`
	// Changed is when the record was last written.
	Changed time.Time `json:"changed"`
}

// Exists returns false for the zero Restore.
func (r Restore) Exists() bool { return r.Point != "" }
