package pvc

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// errorsByVersion is a client that answers each Get with the error for the API version of its object.
type errorsByVersion struct {
	client.Client

	errs map[string]error
}

func (c errorsByVersion) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	return c.errs[o.GetObjectKind().GroupVersionKind().Version]
}

func TestWarningAboutAVolumeAttributesClass(t *testing.T) {
	resource := storagev1.Resource("volumeattributesclasses")
	noAPI := &meta.NoKindMatchError{}
	for name, c := range map[string]struct {
		v1, beta error
		want     string
	}{
		"it exists in the beta API": {v1: noAPI, want: "^$"},
		"the beta API lacks it": {
			v1: noAPI, beta: apierrors.NewNotFound(resource, "gold"), want: "west has no VolumeAttributesClass gold",
		},
		"the cluster lacks the API": {v1: noAPI, beta: noAPI, want: "west doesn't have that API"},
		"the user may not look":     {v1: apierrors.NewForbidden(resource, "gold", nil), want: "^$"},
		"the request fails":         {v1: errors.New("timeout"), want: "VolumeAttributesClass gold in west: timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			api := errorsByVersion{errs: map[string]error{"v1": c.v1, "v1beta1": c.beta}}
			standby := &Volume{Cluster: &Inventory{Name: "west", Client: api}}
			source := &Volume{Claim: &corev1.PersistentVolumeClaim{}}
			source.Claim.Spec.VolumeAttributesClassName = new("gold")
			require.Regexp(t, c.want, strings.Join(standby.attributesClassWarnings(t.Context(), source), "\n"))
		})
	}
}
