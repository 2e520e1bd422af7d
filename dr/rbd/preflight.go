package rbd

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// minPythonMinor makes 3.9 the oldest Python that the script supports. Ceph's images have had it since they moved to
// CentOS Stream 9. `make lint` enforces it.
const minPythonMinor = 9

// Preflight is what the script has found in its container and in the Ceph cluster.
type Preflight struct {
	// Daemons has each version that a daemon runs. There are several during an upgrade.
	Daemons []Version `json:"-"`
	// Client is the version of the container's librbd, and Python that of its Python, such as "3.9.23".
	Client Version `json:"client"`
	Python string  `json:"python"`
	// Missing names the functions and libraries that the script uses, but that the container lacks.
	Missing []string `json:"missing"`
}

// RunPreflight logs in to Ceph, and looks at the container. If the login fails, the error has the version of the client
// and the type of its key. It also fails if no daemon reports a release number.
func RunPreflight(ctx context.Context, call Caller) (Preflight, error) {
	found, err := ask[struct {
		Preflight

		Reported []string `json:"daemons"`
	}](ctx, Pool{Call: call}, "preflight")
	if err != nil {
		return Preflight{}, err
	}
	for _, text := range found.Reported {
		// Ceph counts a daemon whose metadata it lacks under "unknown".
		if v := new(Version); v.UnmarshalText([]byte(text)) == nil {
			found.Daemons = append(found.Daemons, *v)
		}
	}
	if len(found.Daemons) == 0 {
		return Preflight{}, fmt.Errorf("none of the versions %q of Ceph's daemons has a release number", found.Reported)
	}
	return found.Preflight, nil
}

// Versions returns the versions of the daemons and of the client, in ascending order and without duplicates.
func (p Preflight) Versions() []Version {
	versions := append(slices.Clone(p.Daemons), p.Client)
	slices.SortFunc(versions, Version.Compare)
	return slices.Compact(versions)
}

// ImageFault says why the container needs another image, in a clause that can follow "its image", or returns "".
func (p Preflight) ImageFault() string {
	var minor int
	_, err := fmt.Sscanf(p.Python, "3.%d", &minor)
	switch {
	case err == nil && minor < minPythonMinor:
		return fmt.Sprintf("has Python %s, but needs 3.%d or later", p.Python, minPythonMinor)
	case len(p.Missing) > 0:
		return "lacks " + strings.Join(p.Missing, ", ")
	case p.Client.HasKnownFaults() && !slices.Contains(p.Daemons, p.Client):
		return fmt.Sprintf("has Ceph %s, which can crash in a forced failover", p.Client)
	case !p.Client.ReadsAES256K() && slices.ContainsFunc(p.Daemons, Version.ReadsAES256K):
		return fmt.Sprintf("has Ceph %s, which can't log in once its key has been rotated to the type aes256k",
			p.Client)
	case !slices.ContainsFunc(p.Daemons, func(v Version) bool { return v.Major <= p.Client.Major }):
		return fmt.Sprintf("has Ceph %s, which is an older release than the cluster's", p.Client)
	}
	return ""
}
