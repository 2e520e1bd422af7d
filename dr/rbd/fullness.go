package rbd

import "context"

// Fullness says how close the OSDs of a pool are to Ceph's limits. They can hold other pools too, and know no quotas.
type Fullness struct {
	// Used is the share of the fullest OSD that is in use, and the next three fields are the limits for that share.
	Used         float64 `json:"used"`
	Nearfull     float64 `json:"nearfull"`
	Backfillfull float64 `json:"backfillfull"`
	Full         float64 `json:"full"`
	// Available is how many more bytes the pool can store until an OSD is full.
	Available int64 `json:"available"`
}

// Fullness reads the fullness of the named pool's OSDs.
func (p Pool) Fullness(ctx context.Context, dataPool string) (Fullness, error) {
	return ask[Fullness](ctx, p, "fullness", dataPool)
}

// FreeAt returns how much free space a pool has left when its fullest OSD reaches a ratio, given what it has now. That
// is zero if its quota comes first, and more than it has now if the OSD is already beyond the ratio.
func (f Fullness) FreeAt(ratio float64, free int64) int64 {
	switch {
	case f.Full == 0:
		return 0
	case f.Used >= f.Full:
		return free + 1
	}
	return max(0, free-int64(float64(f.Available)*(ratio-f.Used)/(f.Full-f.Used)))
}
