package rookstandin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// osdRun is the state while the OSDs are created and updated. The reconcile continues after the error of an OSD, and
// fails at the end.
type osdRun struct {
	// existing has the OSDs with a Deployment, and skipped those with the label do-not-reconcile.
	existing, skipped map[string]bool
	// written has the previous versions of updated Deployments whose rollout is not complete.
	written  updated
	failures []error
}

func (r *osdRun) fail(err error) {
	if err != nil {
		r.failures = append(r.failures, err)
	}
}

// startOSDs runs all prepare jobs in parallel, updates the existing OSDs, and creates new OSDs when their job has
// reported them.
func (o *Operator) startOSDs(ctx context.Context) error {
	list := &appsv1.DeploymentList{}
	err := o.write.client.List(ctx, list, client.InNamespace(o.cluster.Namespace),
		client.MatchingLabels{"app": shapes.OSDApp})
	if err != nil {
		return fmt.Errorf("failed to query existing OSD deployments to see if they need updated: %w", err)
	}
	run := &osdRun{existing: map[string]bool{}, skipped: map[string]bool{}}
	for i := range list.Items {
		labels := list.Items[i].Labels
		run.existing[labels["ceph-osd-id"]] = true
		_, run.skipped[labels["ceph-osd-id"]] = labels[skipReconcileLabel]
	}
	var jobs sync.WaitGroup
	defer jobs.Wait()
	ctx, end := context.WithCancel(ctx)
	defer end()
	preparations, ended := o.preparations(), make(chan preparation)
	for _, p := range preparations {
		o.logError("failed to start the report", p.configMap(), o.report(ctx, o.write, p, "starting", nil, ""))
		if !o.synchronous {
			jobs.Go(func() { o.runPrepareJob(ctx, p, ended) })
		}
	}
	run.fail(o.updateOSDs(ctx, run))
	for _, p := range preparations {
		var err error
		if o.synchronous {
			// Without goroutines, the jobs run here.
			err = o.prepare(ctx, p)
		} else {
			select {
			case p = <-ended:
			case <-ctx.Done():
				err = context.Cause(ctx)
			}
		}
		if err != nil {
			return fmt.Errorf("failed to update/create OSDs: %w", err)
		}
		o.handleReport(ctx, run, p)
	}
	o.waitForOSDs(ctx, run)
	if len(run.failures) > 0 {
		return fmt.Errorf("%d failures encountered while running osds on nodes in namespace %q. %w",
			len(run.failures), o.cluster.Namespace, errors.Join(run.failures...))
	}
	return o.deleteReports(ctx)
}

// handleReport creates the OSDs of a report, and deletes its ConfigMap.
func (o *Operator) handleReport(ctx context.Context, run *osdRun, job preparation) {
	cm, status := &corev1.ConfigMap{}, prepareStatus{}
	err := o.write.get(ctx, o.cluster.Namespace, job.configMap(), cm)
	if err == nil {
		err = json.Unmarshal([]byte(cm.Data[prepareStatusKey]), &status)
	}
	switch {
	case err != nil:
		run.fail(fmt.Errorf("failed to read the report of %s: %w", job.place, err))
		return
	case status.Status == prepareFailed:
		run.fail(fmt.Errorf("failed to provision OSD(s) on %s. %s", job.place, status.Message))
	default:
		o.createOSDs(ctx, run, job)
	}
	o.logError("failed to delete the report", cm.Name, o.write.delete(ctx, cm))
}

func (o *Operator) createOSDs(ctx context.Context, run *osdRun, job preparation) {
	for _, osd := range job.osds {
		if run.existing[osd.ID] {
			continue
		}
		d := o.deployment("osd", o.osdValues(osd))
		shapes.SetLastApplied(d)
		err := o.write.create(ctx, d)
		if err == nil && o.cluster.Spec.Native() {
			// Only an existing OSD can be exported.
			err = o.updateOSD(ctx, run, osd)
		}
		run.fail(err)
	}
}

// waitForOSDs waits for the remaining rollouts.
func (o *Operator) waitForOSDs(ctx context.Context, run *osdRun) {
	run.fail(o.waitForUpdate(ctx, run.written))
	run.written = nil
}

// updateOSD updates the Deployment of an OSD if it differs.
func (o *Operator) updateOSD(ctx context.Context, run *osdRun, osd OSD) error {
	v := o.osdValues(osd)
	v["updated"] = true
	if o.cluster.Spec.Native() {
		service := shapes.Make[corev1.Service](o.cluster, "osdService", v)
		if _, err := o.createOrUpdateService(ctx, service); err != nil {
			return err
		}
		exported, err := o.export(ctx, service.Name)
		if err != nil {
			return err
		}
		v["exported"] = exported.String()
	}
	before, err := o.applyUpdate(ctx, o.deployment("osd", v), func() error { return nil })
	run.written = append(run.written, before...)
	return err
}

// startMgrs creates or updates the mgrs.
func (o *Operator) startMgrs(ctx context.Context) error {
	for i := range max(1, o.cluster.Spec.Mgr.Count) {
		if err := o.startMgr(ctx, shapes.MonName(i)); err != nil {
			return err
		}
	}
	return nil
}

func (o *Operator) startMgr(ctx context.Context, id string) error {
	key, err := o.commands.CreateKey(ctx, o.memory.access(), "mgr."+id, "mon", "allow profile mgr", "mds", "allow *",
		"osd", "allow *")
	if err != nil {
		return fmt.Errorf("failed to create the key of mgr %s: %w", id, err)
	}
	v := shapes.Values{"type": "mgr", "id": id, "fsid": o.fsid, "key": key}
	if err := o.write.save(ctx, shapes.Make[corev1.Secret](o.cluster, "mgrKeyring", v)); err != nil {
		return err
	}
	delete(v, "key")
	d := o.deployment("mgr", v)
	shapes.SetLastApplied(d)
	err = o.write.create(ctx, d.DeepCopy())
	if apierrors.IsAlreadyExists(err) {
		return o.updateAndWait(ctx, d, func() error { return nil })
	}
	return err
}
