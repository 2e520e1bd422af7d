package rbd

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
)

// TestedReleases are the major releases of Ceph with which `make e2e-volumes` runs the script. The script uses objects
// that are private to librbd, so any other release can break it.
var TestedReleases = []int{18, 20}

// versionPattern matches the beginning of a version such as "ceph version 20.2.4 (HASH) tentacle (stable)".
var versionPattern = regexp.MustCompile(`^ceph version (\d+)\.`)

// Releases returns the major releases of the Ceph cluster's daemons and of the librbd that the script uses, in
// ascending order. There can be more than one during an upgrade, or if the toolbox and the daemons use different
// container images.
func (p Pool) Releases(ctx context.Context) ([]int, error) {
	versions, err := ask[[]string](ctx, p, "versions")
	if err != nil {
		return nil, err
	}
	var releases []int
	for _, version := range versions {
		parts := versionPattern.FindStringSubmatch(version)
		if parts == nil {
			return nil, fmt.Errorf("the version %q has no release number", version)
		}
		release, _ := strconv.Atoi(parts[1])
		releases = append(releases, release)
	}
	slices.Sort(releases)
	return slices.Compact(releases), nil
}
