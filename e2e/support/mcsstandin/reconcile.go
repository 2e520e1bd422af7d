package mcsstandin

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"
)

// retryAllocation is the time between two attempts to allocate an address.
const retryAllocation = time.Second

// Conditions of Submariner.
var (
	noAddressYet = condition("Valid", metav1.ConditionFalse, "ServiceGlobalIPUnavailable",
		"Service doesn't have a global IP yet")
	exhausted = condition("Allocated", metav1.ConditionFalse, "IPPoolAllocationFailed",
		"Error allocating a global IP from the pool: "+errExhausted.Error())
	success       = condition("Allocated", metav1.ConditionTrue, "Success", "Allocated global IP")
	importDeleted = condition("Ready", metav1.ConditionFalse, "NoServiceImport", "ServiceImport was deleted")
)

// Reconcile handles one export in the order of Submariner: GlobalIngressIP, internal Service, Valid, ServiceImport and
// EndpointSlice, aggregation, Ready.
func (s *Standin) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	wait, err := s.step(ctx, req.NamespacedName)
	if wait == 0 && err == nil {
		s.leaveLine(req.NamespacedName)
	}
	return reconcile.Result{RequeueAfter: wait}, err
}

// step returns the time until the next step, or 0.
func (s *Standin) step(ctx context.Context, key types.NamespacedName) (time.Duration, error) {
	export, service := &mcsv1alpha1.ServiceExport{}, &corev1.Service{}
	if exists, err := s.read(ctx, key, export); err != nil {
		return 0, err
	} else if !exists {
		return 0, s.release(ctx, key)
	}
	if exists, err := s.read(ctx, key, service); err != nil {
		return 0, err
	} else if !exists {
		return 0, s.invalidate(ctx, export, s.release, s.options.Release.terms().noService,
			"Service to be exported doesn't exist")
	}
	if kind := service.Spec.Type; kind != "" && kind != corev1.ServiceTypeClusterIP {
		// Globalnet keeps the address in this case.
		return 0, s.invalidate(ctx, export, s.withdraw, s.options.Release.terms().wrongType,
			fmt.Sprintf("Service of type %s not supported", kind))
	}
	r, err := s.recordOf(ctx, export, service)
	if err != nil {
		return 0, err
	}
	var f Fault
	s.locked(func() { f = s.faults[key] })
	if s.options.NoGlobalnet || service.Spec.ClusterIP == corev1.ClusterIPNone {
		s.useClusterIP(r, service)
	} else if wait, err := s.globalnet(ctx, export, service, r, f); err != nil || wait > 0 {
		return wait, err
	}
	if denied, err := s.denies(ctx, key.Namespace); err != nil {
		return 0, err
	} else if denied {
		// Globalnet keeps the address in this case too.
		c := restricted(key.Namespace)
		return 0, s.invalidate(ctx, export, s.withdraw, c.Reason, c.Message)
	}
	if f.NeverValid != nil {
		return 0, s.setConditions(ctx, export,
			condition("Valid", metav1.ConditionFalse, f.NeverValid.Reason, f.NeverValid.Message))
	}
	if wait := s.remaining(&s.lighthouseBack); wait > 0 {
		s.leaveLine(key)
		return wait, s.setConditions(ctx, export, noAddressYet)
	}
	return s.publish(ctx, export, service, r, f)
}

// read reports whether an object exists and is not being deleted.
func (s *Standin) read(ctx context.Context, key types.NamespacedName, o client.Object) (bool, error) {
	err := s.client.Get(ctx, key, o)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get %T %s: %w", o, key, err)
	}
	return err == nil && o.GetDeletionTimestamp() == nil, nil
}

// globalnet allocates the address of the Service. It returns the time until the next attempt, or 0.
func (s *Standin) globalnet(
	ctx context.Context, export *mcsv1alpha1.ServiceExport, service *corev1.Service, r *record, f Fault,
) (time.Duration, error) {
	e := exportedService{Cluster: s.options.ClusterID, Service: service}
	e.PublishNotReady = service.Spec.PublishNotReadyAddresses && s.options.Release != V019
	key := client.ObjectKeyFromObject(export)
	if f.Delay > 0 {
		s.leaveLine(key)
	}
	if wait := s.remaining(&s.globalnetBack); wait > 0 {
		if !r.own.IsValid() {
			return wait, s.setConditions(ctx, export, noAddressYet)
		}
		return wait, s.putIngress(ctx, r, e, condition("Allocated", metav1.ConditionFalse, "ReserveAllocatedIPsFailed",
			fmt.Sprintf("Error reserving the allocated global IP(s) from the pool: requested IP %s already allocated",
				r.own)))
	}
	if abandoned, err := s.isAbandoned(ctx, r, key); abandoned || err != nil {
		return 0, err
	}
	if wait := s.untilAllocation(r, f); wait > 0 {
		if err := s.putShape(ctx, globalIngressIP, e); err != nil {
			return 0, err
		}
		return wait, s.setConditions(ctx, export, noAddressYet)
	}
	if err := s.loseAddress(ctx, r, e); err != nil {
		return 0, err
	}
	if s.mustQueue(key, r) {
		return retryAllocation, nil
	}
	isAllocated := !f.NoAllocation && s.allocate(r, f)
	s.leaveLine(key)
	if !isAllocated {
		if err := s.putIngress(ctx, r, e, exhausted); err != nil {
			return 0, err
		}
		return retryAllocation, s.setConditions(ctx, export,
			condition("Valid", metav1.ConditionFalse, exhausted.Reason,
				"Unable to obtain global IP: "+exhausted.Message))
	}
	return 0, s.putAllocation(ctx, r, e, f)
}

// putAllocation writes the internal Service and the GlobalIngressIP. Like Globalnet, it only writes the internal
// Service for a new address, after a restart, or after an update of the exported Service, and so doesn't repair it.
func (s *Standin) putAllocation(ctx context.Context, r *record, e exportedService, f Fault) error {
	var isUpToDate bool
	s.locked(func() { isUpToDate = r.stored == r.published && r.copied == e.Service.ResourceVersion })
	if e.External = r.published; !isUpToDate {
		if err := s.putShape(ctx, internalService, e); err != nil {
			return err
		}
	}
	if e.Allocated = r.published; !f.DNSOnly {
		if err := s.putIngress(ctx, r, e, success); err != nil {
			return err
		}
	}
	s.locked(func() { r.stored, r.copied, r.hasIngress = r.published, e.Service.ResourceVersion, !f.DNSOnly })
	return nil
}

// publish publishes a Valid export.
func (s *Standin) publish(
	ctx context.Context, export *mcsv1alpha1.ServiceExport, service *corev1.Service, r *record, f Fault,
) (time.Duration, error) {
	ready, err := s.backendReady(ctx, client.ObjectKeyFromObject(export))
	if err != nil {
		return 0, err
	}
	s.locked(func() { r.ready = ready })
	e := exportedService{
		Cluster: s.options.ClusterID, Service: service, Advertised: r.advertised, Ready: ready,
		DualStack: s.options.Release != V019,
		Exporters: map[string]time.Time{s.options.ClusterID: export.CreationTimestamp.Time},
	}
	valid := condition("Valid", metav1.ConditionTrue, s.trueReason("Valid"), "")
	conditions := []metav1.Condition{valid}
	if !meta.IsStatusConditionTrue(export.Status.Conditions, "Ready") {
		conditions = append(conditions, condition("Ready", metav1.ConditionFalse, s.options.Release.terms().pending,
			"ServiceImport created - awaiting aggregation on the broker"))
	}
	if err := s.setConditions(ctx, export, conditions...); err != nil {
		return 0, err
	}
	if !f.DNSOnly {
		if err := s.distribute(ctx, e); err != nil {
			return 0, err
		}
	}
	// Ready means that the broker has all objects.
	if err := s.setConditions(ctx, export, valid, condition("Ready", metav1.ConditionTrue, s.trueReason("Exported"),
		"Service was successfully exported to the broker")); err != nil {
		return 0, err
	}
	s.locked(func() { r.registered = true })
	return 0, nil
}

func (s *Standin) trueReason(reason string) string {
	if s.options.EmptyReasons {
		return ""
	}
	return reason
}

// backendReady reports whether a pod of the Service is ready.
func (s *Standin) backendReady(ctx context.Context, key types.NamespacedName) (bool, error) {
	list := &discoveryv1.EndpointSliceList{}
	err := s.client.List(ctx, list, client.InNamespace(key.Namespace),
		client.MatchingLabels{discoveryv1.LabelServiceName: key.Name})
	if err != nil {
		return false, fmt.Errorf("list the EndpointSlices of Service %s: %w", key, err)
	}
	return slices.ContainsFunc(list.Items, func(slice discoveryv1.EndpointSlice) bool {
		return slices.ContainsFunc(slice.Endpoints, func(e discoveryv1.Endpoint) bool {
			return ptr.Deref(e.Conditions.Ready, false)
		})
	}), nil
}

// invalidate deletes the objects of an export, and sets the reason.
func (s *Standin) invalidate(
	ctx context.Context, export *mcsv1alpha1.ServiceExport, what func(context.Context, types.NamespacedName) error,
	reason, message string,
) error {
	if err := what(ctx, client.ObjectKeyFromObject(export)); err != nil {
		return err
	}
	conditions := []metav1.Condition{condition("Valid", metav1.ConditionFalse, reason, message)}
	if meta.FindStatusCondition(export.Status.Conditions, "Ready") != nil {
		conditions = append(conditions, importDeleted)
	}
	return s.setConditions(ctx, export, conditions...)
}

// setConditions sets conditions of the export. If the API server rejects those without a reason, it skips them, like
// Lighthouse.
func (s *Standin) setConditions(
	ctx context.Context, export *mcsv1alpha1.ServiceExport, conditions ...metav1.Condition,
) error {
	denied, err := s.denies(ctx, export.Namespace)
	if err != nil {
		return err
	}
	before := export.DeepCopy()
	for _, c := range conditions {
		if denied && c.Type == "Valid" {
			c = restricted(export.Namespace)
		}
		meta.SetStatusCondition(&export.Status.Conditions, c)
	}
	if equality.Semantic.DeepEqual(before.Status, export.Status) {
		return nil
	}
	err = s.client.Status().Patch(ctx, export, client.MergeFrom(before))
	accepted := slices.DeleteFunc(slices.Clone(conditions), func(c metav1.Condition) bool { return c.Reason == "" })
	if apierrors.IsInvalid(err) && len(accepted) < len(conditions) {
		export.Status = before.Status
		return s.setConditions(ctx, export, accepted...)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("set the conditions of ServiceExport %s/%s: %w", export.Namespace, export.Name, err)
	}
	return nil
}

func condition(kind string, status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: status, Reason: reason, Message: message}
}
