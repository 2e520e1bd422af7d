package main

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

const (
	smallReviews = 1000
	// largeObject is the size of the padding of a large object. A ConfigMap can have at most 1 MiB.
	largeObject = 1_000_000
	// minReads is more than the replicas read without the reviews. Reviews can share a read.
	minReads = 20
)

// readLargeConfigMap stores large mon endpoints, and sends reviews of their creation.
func readLargeConfigMap(ctx context.Context, e *environment) (string, error) {
	ceph, err := measure.NewCluster(ctx, e.world, "large-endpoints", measure.Enabled())
	if err != nil {
		return "", err
	}
	small := &corev1.ConfigMap{
		APIVersion: "v1", Kind: "ConfigMap",
		Namespace: ceph.Namespace, Name: monEndpointsName,
	}
	small.OwnerReferences = ceph.OwnerReferences()
	large := small.DeepCopy()
	large.Data = map[string]string{"mapping": strings.Repeat("x", largeObject)}
	if err := ceph.Rook.Create(ctx, large); err != nil {
		return "", fmt.Errorf("create large mon endpoints: %w", err)
	}
	return postCreations(ctx, e, "/mutate-mon-endpoints", small)
}

// readLargeDeployment makes the Deployment of an OSD large, and sends reviews of its creation.
func readLargeDeployment(ctx context.Context, e *environment) (string, error) {
	small := e.traffic.updates[0]
	large := small.DeepCopy()
	osd := &large.Spec.Template.Spec.Containers[0]
	osd.Env = append(osd.Env, corev1.EnvVar{Name: "PADDING", Value: strings.Repeat("x", largeObject)})
	if err := e.traffic.ceph.Rook.Update(ctx, large); err != nil {
		return "", fmt.Errorf("make Deployment %s large: %w", large.Name, err)
	}
	result, err := postCreations(ctx, e, "/mutate-deployment", small)
	if err != nil {
		return "", err
	}
	if err := e.traffic.ceph.Rook.Update(ctx, small.DeepCopy()); err != nil {
		return "", fmt.Errorf("restore Deployment %s: %w", small.Name, err)
	}
	return result, nil
}

// postCreations sends reviews in which Rook creates an object that exists. For each of them, a replica needs the stored
// object from the API server.
func postCreations(ctx context.Context, e *environment, path string, object client.Object) (string, error) {
	request := &admissionv1.AdmissionRequest{
		UID:       "u",
		Operation: admissionv1.Create,
		Namespace: object.GetNamespace(),
		Name:      object.GetName(),
		Kind:      metav1.GroupVersionKind(object.GetObjectKind().GroupVersionKind()),
	}
	request.UserInfo.Username = "system:serviceaccount:" + request.Namespace + ":" + rookstandin.OperatorServiceAccount
	request.Object.Object = object
	body, err := json.Marshal(admissionv1.AdmissionReview{
		APIVersion: "admission.k8s.io/v1", Kind: "AdmissionReview",
		Request: request,
	})
	if err != nil {
		return "", fmt.Errorf("encode a review: %w", err)
	}
	readsBefore, err := e.pods.reads(ctx)
	if err != nil {
		return "", err
	}
	result, err := postEach(ctx, e, smallReviews, path, "application/json", body)
	if err != nil {
		return "", err
	}
	readsAfter, err := e.pods.reads(ctx)
	if err != nil {
		return "", err
	}
	reads := readsAfter - readsBefore
	if reads < minReads {
		return "", fmt.Errorf("the reviews caused only %d reads, so they do not test their limit: %s", reads, result)
	}
	return fmt.Sprintf("%s; %d reads", result, reads), nil
}

var readsMetric = regexp.MustCompile(`(?m)^rest_client_requests_total\{code="200",.*method="GET"\} (\d+)$`)

// reads returns how often the replicas have read from the API server.
func (p *pods) reads(ctx context.Context) (sum int, err error) {
	for _, pod := range p.active() {
		text, err := pod.Metrics(ctx)
		if err != nil {
			return 0, err
		}
		for _, found := range readsMetric.FindAllStringSubmatch(text, -1) {
			count, _ := strconv.Atoi(found[1])
			sum += count
		}
	}
	return sum, nil
}
