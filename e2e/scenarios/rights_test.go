package scenarios_test

import (
	"flag"
	"os"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/audit"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

// rareRights are needed in situations that no scenario brings about.
var rareRights = []string{
	// An event about the Lease repeats, and its count increases.
	"patch events in namespace rook-clusterset",
}

// compareRights returns the differences between the requests in the audit logs and the shipped roles. Only a complete
// run uses all rights.
func compareRights(dir string, complete bool) (faults []string) {
	defer func() { _ = os.RemoveAll(dir) }()
	given, err := audit.Rights(manifests.Install)
	if err != nil {
		return []string{err.Error()}
	}
	needed, err := audit.Read(dir)
	if err != nil {
		return []string{err.Error()}
	}
	missing, unused := audit.Compare(given, needed)
	for _, right := range missing {
		faults = append(faults,
			"rook-clusterset lacks a right: "+right.String()+". Add it to manifests/chart/templates/rbac.yaml")
	}
	for _, right := range unused {
		if complete && !slices.Contains(rareRights, right.String()) {
			faults = append(faults,
				"no scenario uses the right: "+right.String()+". Remove it from manifests/chart/templates/rbac.yaml")
		}
	}
	return faults
}

// runsAll returns whether the flags select all tests.
func runsAll() bool {
	for _, name := range []string{"test.run", "test.skip", "test.list", "test.short"} {
		if f := flag.Lookup(name); f.Value.String() != f.DefValue {
			return false
		}
	}
	return true
}
