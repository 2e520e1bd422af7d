package check

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
)

// checkRelease compares the release of the plugin with that of the installation.
func checkRelease(_ context.Context, e *Env) (outcome.Outcome, error) {
	switch {
	case e.Versions.Differ():
		return outcome.Warn(e.useSameRelease(), "the versions differ: the plugin is %s, but the cluster runs "+
			"rook-clusterset %s", e.Versions.Plugin, e.Versions.Installed), nil
	case e.Versions.Installed == "":
		return outcome.Pass("not compared, because the installed version is unknown"), nil
	}
	return outcome.Pass("the cluster runs rook-clusterset %s", e.Versions.Installed), nil
}

func (e *Env) useSameRelease() string {
	return fmt.Sprintf("Use version %s of the plugin, or install rook-clusterset %s in the cluster.",
		e.Versions.Installed, e.Versions.Plugin)
}

// lacking returns the outcome for objects or rights that the release of the plugin has, and the cluster doesn't. If
// another release is installed, it may not need them, so the result is unknown.
func (e *Env) lacking(what string, found outcome.Outcome) outcome.Outcome {
	if found.Verdict == outcome.OK || !e.Versions.Differ() {
		return found
	}
	return outcome.Outcome{
		Verdict: outcome.Unknown, Do: advice.Text{Words: e.useSameRelease()},
		Found: fmt.Sprintf("the versions differ, so plugin %s can't tell which %s rook-clusterset %s needs",
			e.Versions.Plugin, what, e.Versions.Installed),
	}
}
