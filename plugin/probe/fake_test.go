package probe

import (
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/kubernetes/typed/core/v1/fake"
	clienttesting "k8s.io/client-go/testing"
)

// fakeCore is a fake client for the core group only. The whole fake clientset takes ten times as long to compile.
type fakeCore struct {
	*fake.FakeCoreV1
	stored clienttesting.ObjectTracker
}

func newFakeCore(objects ...runtime.Object) fakeCore {
	core := fakeCore{
		FakeCoreV1: &fake.FakeCoreV1{Fake: &clienttesting.Fake{}},
		stored:     clienttesting.NewObjectTracker(scheme.Scheme, scheme.Codecs.UniversalDecoder()),
	}
	for _, object := range objects {
		utilruntime.Must(core.stored.Add(object))
	}
	core.AddReactor("*", "*", clienttesting.ObjectReaction(core.stored))
	return core
}
