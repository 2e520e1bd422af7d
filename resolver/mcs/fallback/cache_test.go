package fallback

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

func TestCacheOnlyKeepsServicesWithAnAddressInTheRanges(t *testing.T) {
	service := func(name string, addresses ...string) *corev1.Service {
		return &corev1.Service{
			Name: name, ResourceVersion: "1",
			Spec: corev1.ServiceSpec{ExternalIPs: addresses},
		}
	}
	events := watch.NewFakeWithOptions(watch.FakeOptions{ChannelSize: 10})
	events.Add(service("new without an address"))
	events.Modify(service("stays without an address"))
	events.Modify(service("loses its address"))
	events.Modify(service("gets an address", "242.0.0.3"))
	events.Add(service("last", "242.0.0.4"))
	apiServer := &toolscache.ListWatch{
		ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) {
			return &corev1.ServiceList{Items: []corev1.Service{
				*service("listed", "242.0.0.1"), *service("outside", "243.0.0.1"), *service("gets an address"),
				*service("loses its address", "242.0.0.2"), *service("stays without an address"),
			}}, nil
		},
		WatchFuncWithContext: func(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
			if options.SendInitialEvents != nil {
				return nil, errors.ErrUnsupported
			}
			return events, nil
		},
	}
	informer := CacheOptions([]netip.Prefix{netip.MustParsePrefix("242.0.0.0/8")}).
		NewInformer(apiServer, &corev1.Service{}, 0, nil)
	go informer.RunWithContext(t.Context())

	require.Eventually(t, func() bool { return slices.Contains(informer.GetStore().ListKeys(), "last") },
		time.Minute, time.Millisecond)
	require.ElementsMatch(t, []string{"listed", "gets an address", "last"}, informer.GetStore().ListKeys())
}
