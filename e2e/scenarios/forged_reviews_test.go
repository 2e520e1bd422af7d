package scenarios_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

// TestForgedReviews posts AdmissionReviews to the replicas that no API server sent, while a cluster is created and a
// mon is replaced. Anybody who reaches the port can do that. Admission stores objects for new daemons, but nothing that
// such a review contains.
func TestForgedReviews(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	c.createCephCluster()
	c.startOperator()
	c.step("during the creation of a cluster", func(*testing.T) { c.underForgedReviews(c.waitForRook) })
	c.step("during the replacement of a mon", func(*testing.T) {
		c.underForgedReviews(func() {
			c.Ceph.Kill("b")
			c.waitUntil("Rook has removed the mon", func() bool { return !c.knowsMon("b") })
		})
	})

	for _, w := range c.Recorder.Writes() {
		require.NotContains(t, w.Text, "198.51.100.66", w.Name())
	}
	services, configMaps := &corev1.ServiceList{}, &corev1.ConfigMapList{}
	for _, list := range []client.ObjectList{services, configMaps} {
		require.NoError(t, c.World.Plane.Client.List(t.Context(), list, client.InNamespace(c.Namespace)))
	}
	text, err := json.Marshal([]any{services, configMaps, c.exports()})
	require.NoError(t, err)
	require.NotContains(t, string(text), "forged")
	require.NotContains(t, string(text), "198.51.100.66")
}

// underForgedReviews posts forged reviews after the function has begun, and then expects all daemons at their global
// IPs. A forged review can pretend that Rook knows the right addresses, so they may need one more reconcile.
func (c *cluster) underForgedReviews(do func()) {
	c.t.Helper()
	posted := make(chan int, 1)
	go func() { posted <- c.postForgedReviews(c.t.Context()) }()
	do()
	require.Positive(c.t, <-posted)
	c.reconcile()
	c.waitForGlobalIPs(3)
}

// rounds bounds the attack: reviews that are held take the places that Rook's own writes need, so an endless attack
// would delay Rook without end.
const rounds = 10

// postForgedReviews posts all forged reviews several times, and returns how many the replicas answered.
func (c *cluster) postForgedReviews(ctx context.Context) (answered int) {
	attacker := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for round := 0; round < rounds || (answered == 0 && ctx.Err() == nil); round++ {
		for i, review := range c.forgedReviews(ctx) {
			if c.post(ctx, attacker, c.World.Replicas[i%len(c.World.Replicas)], review) {
				answered++
			}
		}
	}
	return answered
}

func (c *cluster) post(
	ctx context.Context, attacker *http.Client, replica *controlplane.Replica, review forgedReview,
) bool {
	object, old := runtime.RawExtension{Object: review.object}, runtime.RawExtension{}
	operation := admissionv1.Create
	if review.update {
		operation, old = admissionv1.Update, object
	}
	body, err := json.Marshal(admissionv1.AdmissionReview{
		APIVersion: "admission.k8s.io/v1", Kind: "AdmissionReview",
		Request: &admissionv1.AdmissionRequest{
			UID: "forged", Kind: metav1.GroupVersionKind(review.object.GetObjectKind().GroupVersionKind()),
			Operation: operation,
			Namespace: c.Namespace, Name: review.object.GetName(), Object: object, OldObject: old,
			UserInfo: authenticationv1.UserInfo{Username: "system:serviceaccount:" + c.Namespace + ":rook-ceph-system"},
		},
	})
	if err != nil {
		return false
	}
	// A review that is held has had its effect.
	ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, replica.WebhookURL(review.path),
		bytes.NewReader(body))
	if err != nil {
		return false
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := attacker.Do(request)
	return err == nil && response.Body.Close() == nil
}

type forgedReview struct {
	path   string
	object client.Object
	update bool
}

// forgedReviews returns reviews of mon lists and of Deployments: of daemons that exist, that are about to be created,
// and that do not exist.
func (c *cluster) forgedReviews(ctx context.Context) []forgedReview {
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: c.Namespace, Name: name, Finalizers: []string{"forged.example/finalizer"},
			Annotations: map[string]string{"forged": "yes"},
			OwnerReferences: []metav1.OwnerReference{
				{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", Controller: new(true)},
			},
		}
	}
	lists := []string{"", "evil=198.51.100.66:6789", "evil=forged.example:6789"}
	services := &corev1.ServiceList{}
	_ = c.World.Plane.Client.List(ctx, services, client.InNamespace(c.Namespace))
	for i := range services.Items {
		if id, isMon := strings.CutPrefix(services.Items[i].Name, "rook-ceph-mon-"); isMon {
			own := id + "=" + services.Items[i].Spec.ClusterIP + ":6789"
			lists = append(lists, own, own+",evil=198.51.100.66:6789", id+"=198.51.100.66:6789")
		}
	}
	var reviews []forgedReview
	for _, list := range lists {
		endpoints := &corev1.ConfigMap{
			APIVersion: "v1", Kind: "ConfigMap", ObjectMeta: meta("rook-ceph-mon-endpoints"),
			Data: map[string]string{
				"data": list, "maxMonId": "forged", "mapping": "forged", "forged": "yes", "outOfQuorum": "forged",
				"csi-cluster-config-json": `[{"clusterID":"` + c.Namespace +
					`","monitors":["198.51.100.66:6789"],"namespace":""}]`,
			},
		}
		reviews = append(reviews, forgedReview{webhook.MonEndpointsPath, endpoints, false},
			forgedReview{webhook.MonEndpointsPath, endpoints, true})
	}
	for _, daemon := range []string{
		"mon a", "mon b", "mon d", "mon evil", "osd 1", "osd 700", "osd 007", "osd " + strings.Repeat("1", 56),
	} {
		kind, id, _ := strings.Cut(daemon, " ")
		d := &appsv1.Deployment{
			APIVersion: "apps/v1", Kind: "Deployment",
			ObjectMeta: meta("rook-ceph-" + kind + "-" + id),
		}
		d.Labels = map[string]string{"app": "rook-ceph-" + kind, "ceph_daemon_type": kind, "ceph_daemon_id": id}
		d.Spec.Template.Spec.Containers = []corev1.Container{
			{Name: kind, Command: []string{"ceph-" + kind}, Args: []string{"--id", id, "--public-addr=198.51.100.66"}},
		}
		reviews = append(reviews, forgedReview{webhook.DeploymentPath, d, false})
	}
	return reviews
}
