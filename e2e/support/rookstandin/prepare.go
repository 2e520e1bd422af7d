package rookstandin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// prepareFailed is the status of a failed prepare job.
const prepareFailed = "failed"

const prepareStatusKey = "status"

// prepareLabels are the labels of the reports.
var prepareLabels = client.MatchingLabels{"app": shapes.OSDApp, "status": "provisioning"}

// retryPrepare is the delay after a failed prepare job.
const retryPrepare = 100 * time.Millisecond

// preparation is the prepare job of a node.
type preparation struct {
	place string
	osds  []OSD
}

func (p preparation) configMap() string { return "rook-ceph-osd-" + p.place + "-status" }

// prepareStatus is the part of the report that the operator reads.
type prepareStatus struct {
	Status  string `json:"status"`
	Message string `json:"message"`
}

// preparations returns the prepare jobs of all nodes.
func (o *Operator) preparations() []preparation {
	var all []preparation
	for _, node := range o.options.Nodes {
		osds := slices.DeleteFunc(slices.Clone(o.options.OSDs), func(osd OSD) bool { return osd.node != node.Name })
		all = append(all, preparation{place: node.Name, osds: osds})
	}
	return all
}

// runPrepareJob runs a prepare job until it succeeds.
func (o *Operator) runPrepareJob(ctx context.Context, p preparation, ended chan<- preparation) {
	for o.prepare(ctx, p) != nil {
		if o.sleep(ctx, retryPrepare) != nil {
			return
		}
	}
	select {
	case ended <- p:
	case <-ctx.Done():
	}
}

// prepare registers the OSDs in Ceph, and writes the reports of a prepare job.
func (o *Operator) prepare(ctx context.Context, p preparation) error {
	if err := o.report(ctx, o.prepareWrite, p, "orchestrating", nil, ""); err != nil {
		return err
	}
	if err := o.sleep(ctx, o.options.Timing.PrepareJob); err != nil {
		return err
	}
	for _, osd := range p.osds {
		if err := o.commands.NewOSD(ctx, o.memory.access(), osd.ID, osd.uuid()); err != nil {
			return o.report(ctx, o.prepareWrite, p, prepareFailed, nil,
				fmt.Sprintf("failed to prepare OSD %s: %v", osd.ID, err))
		}
	}
	return o.report(ctx, o.prepareWrite, p, "completed", p.osds, "")
}

// report writes the ConfigMap with the report of a job.
func (o *Operator) report(
	ctx context.Context, writer *writer, p preparation, state string, found []OSD, message string,
) error {
	var osds, ids []string
	for _, osd := range found {
		osds, ids = append(osds, shapes.Text(o.cluster, "preparedOSD", o.osdValues(osd))), append(ids, osd.ID)
	}
	status := shapes.Text(o.cluster, "prepareStatus", shapes.Values{
		"osds": strings.Join(osds, ","), "status": state, "message": message,
	})
	cm := shapes.Make[corev1.ConfigMap](o.cluster, "prepareReport", shapes.Values{"place": p.place, "status": status})
	if err := writer.save(ctx, cm); err != nil {
		return err
	}
	o.journal.add(PrepareReported, "ConfigMap", cm.Namespace+"/"+cm.Name, "%s %v", state, ids)
	return nil
}

// isPrepareStatus reports whether the object is a report.
func isPrepareStatus(object client.Object) bool {
	return labels.SelectorFromSet(labels.Set(prepareLabels)).Matches(labels.Set(object.GetLabels()))
}

// deleteReports deletes the reports of earlier, incomplete reconciles.
func (o *Operator) deleteReports(ctx context.Context) error {
	list := &corev1.ConfigMapList{}
	if err := o.write.client.List(ctx, list, client.InNamespace(o.cluster.Namespace), prepareLabels); err != nil {
		return fmt.Errorf("failed to list OSD provisioning status ConfigMaps: %w", err)
	}
	for i := range list.Items {
		o.logError("failed to delete the report", list.Items[i].Name, o.write.delete(ctx, &list.Items[i]))
	}
	return nil
}
