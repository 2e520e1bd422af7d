package webhook

import (
	"context"
	"errors"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

const (
	// exportsAtOnce is how many held OSDs one pod exports concurrently. With API Priority and Fairness, an API server
	// that serves 600 concurrent requests lets all of our pods together run 66 of them. Exporting every held OSD at
	// once would delay our other requests by up to two seconds, including those for mons.
	exportsAtOnce = 16
	// exportTimeout limits how long an OSD waits for its turn to be exported. It tries again after the next change.
	exportTimeout = 5 * time.Second
)

// decideOrWaitForExport answers the request for a Deployment. For a new mon or OSD, this is where admission waits until
// the daemon's export is Valid and has a global IP:
//
//  1. It reads the export and calls advertise.Decide. Any decision other than Hold is the answer.
//  2. Otherwise it creates the export if that is missing, waits for a change, and goes back to step 1.
//
// When the request can't wait any longer, Decide is told why, and gives a final answer.
func (d *deployments) decideOrWaitForExport(
	ctx context.Context, req admission.Request, input advertise.Input,
) (a answer, err error) {
	a.exists = input.Stored != nil
	waiting := d.holds.newHold(req)
	defer func() { a.held = waiting.end() }()
	exportHasExisted := false
	var exportErr error
	for {
		// This subscribes to changes before the read, so that the wait below doesn't miss one.
		waiting.watch()
		if err := d.refresh(ctx, input.Daemon, &input); err != nil {
			return a, err
		}
		decision := advertise.Decide(input)
		if decision.Action != admit.Hold {
			a.code = decision.Code
			a.message = decision.Message
			a.refuse = decision.Action == admit.Refuse
			if a.refuse && !input.Export.Exists && exportErr != nil {
				a.replaceReason(input.Daemon, exportErr)
			}
			if decision.Action == admit.Rewrite {
				a.patch, err = advertise.EncodePatch(decision.Changes)
			}
			return a, err
		}
		// Don't recreate an export that disappears while we wait. The leader deletes exports to swap two addresses, and
		// has to recreate them in the right order.
		exportHasExisted = exportHasExisted || input.Export.Exists
		// Only so many requests may wait at once. If this one may not, HoldEnded says why, and the next decision is
		// final.
		input.HoldEnded = waiting.acquire()
		if input.HoldEnded == "" {
			// The leader may still create the export while we wait. So a failure is retried after the next change, and
			// is only reported if the request ends up being denied.
			if !exportHasExisted {
				exportHasExisted, exportErr = d.ensure(ctx, input)
			}
			input.HoldEnded = waiting.wait(ctx)
		}
	}
}

// ensure creates the missing export of a new daemon, provided that the objects in the cluster show that Rook is
// creating this daemon. The request alone doesn't prove that, because any client on the network can send one.
func (d *deployments) ensure(ctx context.Context, input advertise.Input) (exported bool, err error) {
	if input.Cluster == nil || input.Export.Exists || !input.HoldsNewDaemons() {
		return false, nil
	}
	if input.Daemon.Type != rook.Mon {
		// Only OSDs queue here, so that a mon never has to wait behind them.
		queue, cancel := context.WithTimeout(ctx, exportTimeout)
		defer cancel()
		if d.exporting.Acquire(queue, 1) != nil {
			// Its turn hasn't come in time, so the caller tries again after the next change.
			return false, nil
		}
		defer d.exporting.Release(1)
	}
	reads, cancel := readContext(ctx)
	defer cancel()
	expected, err := d.view.Expected(reads, input.Daemon, *input.Cluster)
	if err != nil {
		return false, err
	}
	if !expected {
		return false, nil
	}
	err = d.ensurer.EnsureExport(ctx, input.Daemon, *input.Cluster)
	return err == nil, err
}

// replaceReason makes the answer say why the daemon couldn't be exported, rather than just that its export is missing.
func (a *answer) replaceReason(daemon rook.Daemon, why error) {
	a.message = fmt.Sprintf("%s could not be exported: %v", daemon, why)
	if known, ok := errors.AsType[*reason.Reason](why); ok {
		a.code = known.Code
		return
	}
	if denial, ok := errors.AsType[*inventory.Denial](why); ok {
		a.code = reason.WriteDenied
		a.message = fmt.Sprintf("%s %s", daemon, denial.State(daemon.Namespace))
		return
	}
	a.code = faultCode(why)
	a.fault = why
}
