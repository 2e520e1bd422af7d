package rbd

import (
	"fmt"
	"slices"
	"strings"
)

// Version is a version of Ceph, such as 19.2.3.
type Version struct{ Major, Minor, Patch int }

// UnmarshalText parses what Ceph's programs print, such as "ceph version 20.2.4 (HASH) tentacle (stable)".
func (v *Version) UnmarshalText(text []byte) error {
	if _, err := fmt.Sscanf(string(text), "ceph version %d.%d.%d", &v.Major, &v.Minor, &v.Patch); err != nil {
		return fmt.Errorf("the version %q has no release number", text)
	}
	return nil
}

func (v Version) String() string { return fmt.Sprintf("%d.%d.%d", v.Major, v.Minor, v.Patch) }

// Compare returns -1, 0 or 1 if v is older than, equal to or newer than other.
func (v Version) Compare(other Version) int {
	return slices.Compare([]int{v.Major, v.Minor, v.Patch}, []int{other.Major, other.Minor, other.Patch})
}

// IsTested returns whether `make e2e-volumes` has run the script with this major release. The script uses objects that
// are private to librbd, so any other release can break it.
func (v Version) IsTested() bool { return v.Major == 18 || v.Major == 20 }

// CorruptsWhenFlattening returns whether librbd can write wrong data when it flattens a clone (ceph/ceph#61168).
func (v Version) CorruptsWhenFlattening() bool {
	return v.Major == 19 && v.Compare(Version{19, 2, 1}) < 0
}

// AdviseFlattening returns a clause that tells the user to flatten the images, which are given as POOL/IMAGE.
func AdviseFlattening(images []string) string {
	return "run rbd flatten for each of these images: " + strings.Join(images, ", ") +
		" (but not with Ceph 19.2.0, which can corrupt their data)"
}

// HasKnownFaults returns whether librbd can crash in a forced promotion (ceph/ceph#62044), and can deadlock when
// mirroring is disabled (ceph/ceph#62128).
func (v Version) HasKnownFaults() bool { return v.Major == 19 && v.Compare(Version{19, 2, 3}) < 0 }

// ReadsAES256K returns whether the version supports keys of the type aes256k. The first such versions are taken from
// Rook 1.20.6 (pkg/daemon/ceph/client/auth.go).
func (v Version) ReadsAES256K() bool {
	if v.Major == 19 {
		return v.Compare(Version{19, 2, 6}) >= 0
	}
	return v.Compare(Version{20, 2, 4}) >= 0
}

// LastLaggingRelease is the newest release of Ceph in which a copy's snapshots are known to hold the data of the
// transfer before (findings/rbd-mirror-snapshots-lag-by-one.sh). The time of a recovery point depends on that. It was
// measured with Ceph 18 and 20, and the code that creates and fills those snapshots is the same in 20.2.4 and 21.2.2.
const LastLaggingRelease = 21
