package webhook

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// Any client on the network can send a review, so the functions in this file only decode the fields that the webhook
// reads. All other fields of the objects that they return are empty. A patch only names what changes, so it leaves
// those fields as they came.

var decodeOptions = json.JoinOptions(
	jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true), advertise.QuantitiesAsText())

// decode decodes an object in an admission request. There is no need to check its version, because the API server
// converts the object to the version that the webhook configuration asks for.
func decode(raw runtime.RawExtension, what string, fields any) error {
	if err := json.Unmarshal(raw.Raw, fields, decodeOptions); err != nil {
		// The error can quote a value of any length.
		return fmt.Errorf("decode the %s: %s", what, reason.Shorten(err.Error(), reason.MaxDetail))
	}
	return nil
}

// metadata is what the webhook reads of an object's metadata.
type metadata struct {
	Name            string                  `json:"name"`
	Namespace       string                  `json:"namespace"`
	ResourceVersion string                  `json:"resourceVersion"`
	Labels          map[string]string       `json:"labels"`
	Annotations     map[string]string       `json:"annotations"`
	OwnerReferences []metav1.OwnerReference `json:"ownerReferences"`
}

func (m metadata) objectMeta() metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name: m.Name, Namespace: m.Namespace, ResourceVersion: m.ResourceVersion,
		Labels: m.Labels, Annotations: m.Annotations, OwnerReferences: m.OwnerReferences,
	}
}

// decodeDeployment needs the whole pod template, because any difference from the stored one restarts the daemon. The
// template's quantities aren't parsed.
func decodeDeployment(raw runtime.RawExtension, what string) (*appsv1.Deployment, error) {
	var read struct {
		Metadata metadata `json:"metadata"`
		Spec     struct {
			Template corev1.PodTemplateSpec `json:"template"`
		} `json:"spec"`
	}
	if err := decode(raw, what, &read); err != nil {
		return nil, err
	}
	return &appsv1.Deployment{
		ObjectMeta: read.Metadata.objectMeta(), Spec: appsv1.DeploymentSpec{Template: read.Spec.Template},
	}, nil
}

func decodeConfigMap(raw runtime.RawExtension, what string) (*corev1.ConfigMap, error) {
	var read struct {
		Metadata metadata          `json:"metadata"`
		Data     map[string]string `json:"data"`
	}
	if err := decode(raw, what, &read); err != nil {
		return nil, err
	}
	return &corev1.ConfigMap{ObjectMeta: read.Metadata.objectMeta(), Data: read.Data}, nil
}

func decodeCephConfig(raw runtime.RawExtension, what string) (*corev1.Secret, error) {
	var read struct {
		Metadata metadata `json:"metadata"`
		Data     struct {
			Hosts   []byte `json:"mon_host"`
			Members []byte `json:"mon_initial_members"`
		} `json:"data"`
	}
	if decode(raw, what, &read) != nil {
		// The decoder's error may quote some of the Secret's data.
		return nil, errors.New("decode the Secret: not a valid Secret")
	}
	return &corev1.Secret{
		ObjectMeta: read.Metadata.objectMeta(),
		Data:       map[string][]byte{rook.MonHostKey: read.Data.Hosts, rook.MonMembersKey: read.Data.Members},
	}, nil
}

func decodeEndpointSlice(raw runtime.RawExtension, what string) (*discoveryv1.EndpointSlice, error) {
	var read struct {
		Metadata    metadata                `json:"metadata"`
		AddressType discoveryv1.AddressType `json:"addressType"`
		Endpoints   []struct {
			Addresses []string `json:"addresses"`
		} `json:"endpoints"`
	}
	if err := decode(raw, what, &read); err != nil {
		return nil, err
	}
	slice := &discoveryv1.EndpointSlice{ObjectMeta: read.Metadata.objectMeta(), AddressType: read.AddressType}
	for _, endpoint := range read.Endpoints {
		slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{Addresses: endpoint.Addresses})
	}
	return slice, nil
}

func decodeCephConnection(raw runtime.RawExtension, what string) (*unstructured.Unstructured, error) {
	var read struct {
		Metadata metadata `json:"metadata"`
		Spec     struct {
			Monitors any `json:"monitors"`
		} `json:"spec"`
	}
	if err := decode(raw, what, &read); err != nil {
		return nil, err
	}
	connection := &unstructured.Unstructured{
		Object: map[string]any{"spec": map[string]any{"monitors": read.Spec.Monitors}},
	}
	connection.SetName(read.Metadata.Name)
	return connection, nil
}

func decodeService(raw runtime.RawExtension) (*corev1.Service, error) {
	var read struct {
		Metadata metadata `json:"metadata"`
		Spec     struct {
			ClusterIP  string   `json:"clusterIP"`
			ClusterIPs []string `json:"clusterIPs"`
		} `json:"spec"`
	}
	if err := decode(raw, "Service", &read); err != nil {
		return nil, err
	}
	return &corev1.Service{
		ObjectMeta: read.Metadata.objectMeta(),
		Spec:       corev1.ServiceSpec{ClusterIP: read.Spec.ClusterIP, ClusterIPs: read.Spec.ClusterIPs},
	}, nil
}
