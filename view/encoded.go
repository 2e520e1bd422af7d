package view

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/rook-clusterset/rook-clusterset/rook"
)

// encoded is an object in a cache: NAMESPACE/NAME/RESOURCE-VERSION/DATA. Each OSD has six objects, whose structs and maps would take
// twice as much memory. Other objects are few and often read, so they are not encoded.
type encoded string

// GetObjectMeta implements metav1.ObjectMetaAccessor, with the fields that an informer reads.
func (e encoded) GetObjectMeta() metav1.Object {
	fields := strings.SplitN(string(e), "/", 4)
	return &metav1.ObjectMeta{Namespace: fields[0], Name: fields[1], ResourceVersion: fields[2]}
}

// protobuf is an object of a built-in kind.
type protobuf interface {
	Marshal() ([]byte, error)
	Unmarshal(data []byte) error
}

// encodingInformer stores the objects of OSDs as encoded. Indexes, handlers and the readers of controller-runtime get them decoded.
type encodingInformer struct {
	toolscache.SharedIndexInformer
	// empty has the type and the kind of the objects.
	empty runtime.Object
}

// SetTransform needs a transform, which every cache has to limit its memory.
func (i encodingInformer) SetTransform(trim toolscache.TransformFunc) error {
	return i.SharedIndexInformer.SetTransform(func(object any) (any, error) {
		object, err := trim(object)
		o, ok := object.(metav1.Object)
		if err != nil || !ok || !strings.HasPrefix(o.GetName(), rook.OSDApp) {
			return object, err
		}
		prefix := o.GetNamespace() + "/" + o.GetName() + "/" + o.GetResourceVersion() + "/"
		setIdentity(o, "", "", "")
		var data []byte
		switch o := o.(type) {
		case protobuf:
			data, err = o.Marshal()
		case *unstructured.Unstructured:
			delete(o.Object, "apiVersion")
			delete(o.Object, "kind")
			data, err = json.Marshal(o.Object)
		}
		return encoded(prefix + string(data)), err
	})
}

// setIdentity copies the name, because a queue or a record would otherwise keep the whole encoded object.
func setIdentity(o metav1.Object, namespace, name, version string) {
	o.SetNamespace(strings.Clone(namespace))
	o.SetName(strings.Clone(name))
	o.SetResourceVersion(version)
}

// decode cannot fail, because the data comes from an object of the same type.
func (i encodingInformer) decode(stored any) any {
	switch stored := stored.(type) {
	case toolscache.DeletedFinalStateUnknown:
		return i.decode(stored.Obj)
	case encoded:
		object, _ := i.empty.DeepCopyObject().(metav1.Object)
		fields := strings.SplitN(string(stored), "/", 4)
		switch object := object.(type) {
		case protobuf:
			utilruntime.HandleError(object.Unmarshal([]byte(fields[3])))
		case *unstructured.Unstructured:
			utilruntime.HandleError(json.Unmarshal([]byte(fields[3]), &object.Object))
		}
		setIdentity(object, fields[0], fields[1], fields[2])
		return object
	}
	return stored
}

func (i encodingInformer) AddIndexers(indexers toolscache.Indexers) error {
	decoding := toolscache.Indexers{}
	for name, keys := range indexers {
		decoding[name] = func(stored any) ([]string, error) {
			if _, isOSD := stored.(encoded); isOSD && strings.HasSuffix(name, ":"+typeIndex) {
				return nil, nil // This index has only mons.
			}
			return keys(i.decode(stored))
		}
	}
	return i.SharedIndexInformer.AddIndexers(decoding)
}

func (i encodingInformer) AddEventHandler(h toolscache.ResourceEventHandler) (toolscache.ResourceEventHandlerRegistration, error) {
	return i.AddEventHandlerWithOptions(h, toolscache.HandlerOptions{})
}

func (i encodingInformer) AddEventHandlerWithOptions(h toolscache.ResourceEventHandler, o toolscache.HandlerOptions) (toolscache.ResourceEventHandlerRegistration, error) {
	return i.SharedIndexInformer.AddEventHandlerWithOptions(toolscache.ResourceEventHandlerDetailedFuncs{
		AddFunc:    func(added any, isInitial bool) { h.OnAdd(i.decode(added), isInitial) },
		UpdateFunc: func(before, after any) { h.OnUpdate(i.decode(before), i.decode(after)) },
		DeleteFunc: func(deleted any) { h.OnDelete(i.decode(deleted)) },
	}, o)
}

func (i encodingInformer) GetIndexer() toolscache.Indexer {
	return decodingIndexer{i.SharedIndexInformer.GetIndexer(), i.decode}
}

type decodingIndexer struct {
	toolscache.Indexer
	decode func(any) any
}

func (d decodingIndexer) GetByKey(key string) (any, bool, error) {
	stored, exists, err := d.Indexer.GetByKey(key)
	return d.decode(stored), exists, err
}

func (d decodingIndexer) ByIndex(index, key string) ([]any, error) {
	stored, err := d.Indexer.ByIndex(index, key)
	return d.decodeAll(stored), err
}

func (d decodingIndexer) List() []any { return d.decodeAll(d.Indexer.List()) }

func (d decodingIndexer) decodeAll(stored []any) []any {
	for i := range stored {
		stored[i] = d.decode(stored[i])
	}
	return stored
}
