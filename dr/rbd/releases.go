package rbd

import (
	"context"
	"fmt"
	"slices"
)

// TestedReleases are the major releases of Ceph with which `make e2e-volumes` runs the script. The script uses objects
// that are private to librbd, so any other release can break it.
var TestedReleases = []int{18, 20}

// Version is a version of Ceph, such as 19.2.3.
type Version struct{ Major, Minor, Patch int }

func (v Version) String() string { return fmt.Sprintf("%d.%d.%d", v.Major, v.Minor, v.Patch) }

// Compare returns -1, 0 or 1 if v is older than, equal to or newer than other.
func (v Version) Compare(other Version) int {
	return slices.Compare([]int{v.Major, v.Minor, v.Patch}, []int{other.Major, other.Minor, other.Patch})
}

// CorruptsWhenFlattening returns whether librbd can write wrong data when it flattens a clone (ceph/ceph#61168).
func (v Version) CorruptsWhenFlattening() bool { return v == Version{19, 2, 0} }

// CephVersions returns the versions of the Ceph cluster's daemons and of the librbd that the script uses, in ascending
// order. There can be more than one during an upgrade, or if the toolbox and the daemons use different container
// images.
func (p Pool) CephVersions(ctx context.Context) ([]Version, error) {
	texts, err := ask[[]string](ctx, p, "versions")
	if err != nil {
		return nil, err
	}
	var versions []Version
	for _, text := range texts {
		var v Version
		// The text continues with a hash and a name, as in "ceph version 20.2.4 (HASH) tentacle (stable)".
		if _, err := fmt.Sscanf(text, "ceph version %d.%d.%d", &v.Major, &v.Minor, &v.Patch); err != nil {
			return nil, fmt.Errorf("the version %q has no release number", text)
		}
		versions = append(versions, v)
	}
	slices.SortFunc(versions, Version.Compare)
	return slices.Compact(versions), nil
}
