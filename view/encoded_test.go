package view

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/view/crds"
)

// observed is an informer with a transform that removes annotations, an index of the label "at", and a handler.
type observed struct {
	toolscache.SharedIndexInformer
	watches chan *watch.RaceFreeFakeWatcher
	events  chan []any
}

// observe starts an informer. Only its first list has the object.
func observe(t *testing.T, empty, object client.Object) observed {
	o, items := observed{watches: make(chan *watch.RaceFreeFakeWatcher, 4), events: make(chan []any, 4)}, []runtime.RawExtension{{Object: object}}
	o.SharedIndexInformer = newInformer(&toolscache.ListWatch{
		ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) {
			defer func() { items = nil }()
			return &metav1.List{Items: items}, nil
		},
		WatchFuncWithContext: func(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
			if options.SendInitialEvents != nil {
				return nil, errListInstead
			}
			w := watch.NewRaceFreeFake()
			o.watches <- w
			return w, nil
		},
	}, empty, 0, toolscache.Indexers{toolscache.NamespaceIndex: toolscache.MetaNamespaceIndexFunc})
	require.NoError(t, o.SetTransform(trim(func(o client.Object) client.Object { o.SetAnnotations(nil); return o })))
	require.NoError(t, o.AddIndexers(toolscache.Indexers{"at": func(object any) ([]string, error) {
		o, err := meta.Accessor(object)
		return []string{o.GetLabels()["at"]}, err
	}}))
	_, err := o.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    func(added any) { o.events <- []any{nil, added} },
		UpdateFunc: func(before, after any) { o.events <- []any{before, after} },
		DeleteFunc: func(deleted any) { o.events <- []any{deleted, nil} },
	})
	require.NoError(t, err)
	go o.RunWithContext(t.Context())
	return o
}

func TestReadersGetTheObjectsThatACacheHasEncoded(t *testing.T) {
	for name, c := range map[string]struct {
		empty     client.Object
		name      string
		isEncoded bool
	}{
		"the Deployment of an OSD":    {&appsv1.Deployment{}, "rook-ceph-osd-7", true},
		"the ServiceExport of an OSD": {crds.Object(crds.ServiceExport.WithVersion("v1beta1")), "rook-ceph-osd-7", true},
		"the Deployment of a mon":     {&appsv1.Deployment{}, "rook-ceph-mon-a", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			at := func(version string) client.Object {
				o := c.empty.DeepCopyObject().(client.Object)
				o.SetNamespace("rook-ceph")
				o.SetName(c.name)
				o.SetResourceVersion(version)
				o.SetGeneration(3)
				o.SetLabels(map[string]string{"at": version, "example.com/a": "b"})
				return o
			}
			first := at("1")
			first.SetAnnotations(map[string]string{"not": "read"})
			informer := observe(t, c.empty, first)
			require.Equal(t, []any{nil, at("1")}, <-informer.events)
			server := <-informer.watches
			server.Modify(at("2"))
			require.Equal(t, []any{at("1"), at("2")}, <-informer.events)

			_, isEncoded := informer.GetStore().List()[0].(encoded)
			require.Equal(t, c.isEncoded, isEncoded)
			found, _, _ := informer.GetIndexer().GetByKey("rook-ceph/" + c.name)
			require.Equal(t, at("2"), found)
			require.Equal(t, []any{at("2")}, informer.GetIndexer().List())
			for index, key := range map[string]string{"at": "2", toolscache.NamespaceIndex: "rook-ceph"} {
				all, _ := informer.GetIndexer().ByIndex(index, key)
				require.Equal(t, []any{at("2")}, all, index)
			}

			server.Error(&metav1.Status{Reason: metav1.StatusReasonExpired})
			require.Equal(t, []any{at("2"), nil}, <-informer.events, "a deletion that the watch has missed")
		})
	}
}
