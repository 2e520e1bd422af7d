package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// pathOf returns the webhook path for a write, by the rules of manifests/chart/templates/webhook.yaml. It is empty if
// no rule matches.
func pathOf(o client.Object, creation bool) string {
	switch gk, name, app := kindOf(o), o.GetName(), o.GetLabels()[rook.AppLabel]; {
	case gk == deploymentKind && (app == rook.MonApp || app == rook.OSDApp):
		return webhook.DeploymentPath
	case gk == configMapKind && name == rook.MonEndpointsName:
		return webhook.MonEndpointsPath
	case gk == configMapKind && name == rook.CSIConfigName:
		return webhook.CSIConfigPath
	case gk == secretKind && name == rook.ConfigSecretName:
		return webhook.CephConfigPath
	case gk == sliceKind && (name == rook.ActiveMonsIPv4Name || name == rook.ActiveMonsIPv6Name):
		return webhook.ActiveMonsPath
	case gk == connectionKind:
		return webhook.CephConnectionPath
	case gk == serviceKind && app == rook.MonApp && creation:
		return webhook.MonServicePath
	}
	return ""
}

// admit sends a write to the webhook of a random replica. It returns the admitted object, and whether that equals the
// stored one.
func (w *world) admit(
	ctx context.Context, incoming, stored client.Object,
) (admitted client.Object, same bool, err error) {
	path := pathOf(incoming, stored == nil)
	namespace := w.store.get(namespaceKind, types.NamespacedName{Name: incoming.GetNamespace()})
	if path == "" || namespace == nil || namespace.GetLabels()[v1alpha1.EnabledLabel] != "true" {
		return incoming, false, nil
	}
	if stored != nil {
		w.keepAddress(incoming, stored)
		if !needsWebhook(incoming, stored) {
			return incoming, false, nil
		}
	}
	if w.webhookDown > 0 && actorOf(ctx) == actorRook {
		if stored == nil &&
			(path == webhook.MonEndpointsPath || path == webhook.ActiveMonsPath || path == webhook.MonServicePath) {
			w.logf("the webhook is down: %s is created without it", describe(incoming))
			return incoming, false, nil
		}
		w.logf("the webhook is down: the write of %s fails", describe(incoming))
		w.faults["write refused"]++
		return nil, false, apierrors.NewInternalError(fmt.Errorf("failed calling webhook for %s", describe(incoming)))
	}
	req, err := w.request(ctx, incoming, stored)
	if err != nil {
		return nil, false, err
	}
	replica := w.replicas[w.rng.IntN(len(w.replicas))]
	w.answering = append(w.answering, incoming.GetNamespace())
	response := replica.handlers.Handle(ctx, path, req)
	w.answering = w.answering[:len(w.answering)-1]
	w.logResponse(replica, incoming, response)
	switch {
	case !response.Allowed:
		return nil, false, denied(*response.Result)
	case len(response.Patch) == 0:
		return incoming, bytes.Equal(req.Object.Raw, req.OldObject.Raw), nil
	}
	// Rook sends the same objects again and again.
	patched := shapes.Cached(sha256.Sum256(slices.Concat(req.Object.Raw, response.Patch)), func() client.Object {
		decoded, err := jsonpatch.DecodePatch(response.Patch)
		content, applyErr := decoded.Apply(req.Object.Raw)
		object := emptyLike(incoming)
		utilruntime.Must(errors.Join(err, applyErr, json.Unmarshal(content, object)))
		return object
	})
	return patched.DeepCopyObject().(client.Object), false, nil
}

// keepAddress does what manifests/keep-addresses.yaml does.
func (w *world) keepAddress(incoming, stored client.Object) {
	updated, isDeployment := incoming.(*appsv1.Deployment)
	if !isDeployment || !w.keepsAddresses {
		return
	}
	daemon, _ := rook.IdentifyManaged(updated)
	patch.MustApply(updated,
		advertise.Decide(advertise.Input{Daemon: daemon, New: updated, Stored: stored.(*appsv1.Deployment)}).Changes)
}

// needsWebhook returns whether an update meets the matchConditions of manifests/chart/templates/webhook.yaml.
func needsWebhook(incoming, stored client.Object) bool {
	if updated, isDeployment := incoming.(*appsv1.Deployment); isDeployment {
		old := stored.(*appsv1.Deployment)
		asked, askedBefore := updated.Annotations[v1alpha1.AskedAnnotation], old.Annotations[v1alpha1.AskedAnnotation]
		if asked != askedBefore &&
			(askedBefore == v1alpha1.AskedAtNextUpdate ||
				!slices.Contains([]string{"", v1alpha1.AskedAtNextUpdate}, asked)) {
			return true
		}
		now, ok := rook.Address(updated)
		before, _ := rook.Address(old)
		return (!ok || now != before) && !equality.Semantic.DeepEqual(updated.Spec.Template, old.Spec.Template)
	}
	now, before := monsIn(incoming), monsIn(stored)
	if now == before {
		return false
	}
	mons := func(text string) []string {
		return shapes.Cached(text, func() []string { return monPattern.FindAllString(text, -1) })
	}
	return slices.ContainsFunc(mons(now), func(mon string) bool { return !slices.Contains(mons(before), mon) })
}

// monPattern matches the address of a mon, with its ID if there is one.
var monPattern = regexp.MustCompile(`([a-z]+=)?\d+\.\d+\.\d+\.\d+`)

// monsIn returns the part of an object that has mon addresses.
func monsIn(o client.Object) string {
	switch o := o.(type) {
	case *corev1.Secret:
		return string(o.Data["mon_host"])
	case *corev1.ConfigMap:
		return fmt.Sprint(o.Data)
	case *discoveryv1.EndpointSlice:
		return fmt.Sprint(o.Endpoints)
	}
	return fmt.Sprint(o.(*unstructured.Unstructured).Object["spec"])
}

func denied(status metav1.Status) error {
	status.Status = metav1.StatusFailure
	status.Message = "admission webhook denied the request: " + status.Message
	return &apierrors.StatusError{ErrStatus: status}
}

func (w *world) request(ctx context.Context, incoming, stored client.Object) (req admission.Request, err error) {
	gk := kindOf(incoming)
	req = admission.Request{
		UID: "request", Kind: metav1.GroupVersionKind{Group: gk.Group, Version: "v1", Kind: gk.Kind},
		Namespace: incoming.GetNamespace(), Name: incoming.GetName(), Operation: admissionv1.Create,
	}
	if req.UserInfo.Username = string(actorOf(ctx)); req.UserInfo.Username == "" {
		req.UserInfo.Username = "system:serviceaccount:" + operatorNamespace + ":rook-ceph-system"
	}
	if req.Object.Raw, err = json.Marshal(incoming); err == nil && stored != nil {
		req.Operation = admissionv1.Update
		req.OldObject.Raw, err = w.store.encoded(stored)
	}
	return req, err
}
