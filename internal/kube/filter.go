package kube

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// filter decides which objects one informer holds, and remembers its decisions. The mutex of the Scope guards its
// state.
type filter struct {
	scope  *Scope
	policy Policy

	held map[types.NamespacedName]heldObject
	// stubs counts the stubs about each namespace, and allStubs their sum.
	stubs    map[string]int
	allStubs int
	// incomplete has the namespaces of which an object was dropped or replaced by a stub.
	incomplete sets.Set[string]
	// pending has the namespaces that have to be listed again, because they entered or left the Scope.
	pending sets.Set[string]
}

type heldObject struct {
	// subject is the namespace that the object is about.
	subject string
	isStub  bool
}

func newFilter(scope *Scope, policy Policy) *filter {
	return &filter{
		scope:      scope,
		policy:     policy,
		held:       map[types.NamespacedName]heldObject{},
		stubs:      map[string]int{},
		incomplete: sets.New[string](),
		pending:    sets.New[string](),
	}
}

// scopeChanged notes whether a namespace has to be listed again. The caller holds the mutex.
func (f *filter) scopeChanged(namespace string, isInScope bool) {
	if !isInScope {
		if len(f.keysAbout(namespace)) == 0 {
			return
		}
		f.incomplete.Insert(namespace)
	}
	if f.incomplete.Has(namespace) {
		f.pending.Insert(namespace)
	}
}

func (f *filter) keysAbout(namespace string) sets.Set[types.NamespacedName] {
	keys := sets.New[types.NamespacedName]()
	for key, held := range f.held {
		if held.subject == namespace {
			keys.Insert(key)
		}
	}
	return keys
}

func (f *filter) subjectOf(object client.Object) (namespace string, isRelevant bool) {
	if f.policy.Subject == nil {
		return object.GetNamespace(), true
	}
	return f.policy.Subject(object)
}

// reset forgets all objects, before the informer lists them again.
func (f *filter) reset() {
	f.scope.mu.Lock()
	defer f.scope.mu.Unlock()
	clear(f.held)
	clear(f.stubs)
	f.allStubs = 0
}

// forget notes that an object is not held any more, and returns whether it was.
func (f *filter) forget(key types.NamespacedName) bool {
	f.scope.mu.Lock()
	defer f.scope.mu.Unlock()
	_, wasHeld := f.remove(key)
	return wasHeld
}

func (f *filter) remove(key types.NamespacedName) (heldObject, bool) {
	held, wasHeld := f.held[key]
	delete(f.held, key)
	if held.isStub {
		f.stubs[held.subject]--
		f.allStubs--
		if f.stubs[held.subject] == 0 {
			delete(f.stubs, held.subject)
		}
	}
	return held, wasHeld
}

// admission is what a filter does with an object that exists.
type admission struct {
	// object is the object or its stub. It is nil if the informer does not hold it.
	object client.Object
	// wasHeld is true if the informer held it before, and isSameForm if it also was complete or a stub, as it is now.
	wasHeld, isSameForm bool
}

// admit decides on an object that exists.
func (f *filter) admit(object client.Object) admission {
	key := client.ObjectKeyFromObject(object)
	subject, isRelevant := f.subjectOf(object)
	f.scope.mu.Lock()
	defer f.scope.mu.Unlock()
	before, wasHeld := f.remove(key)
	if !isRelevant {
		return admission{wasHeld: wasHeld}
	}
	now := heldObject{subject: subject, isStub: subject != "" && !f.scope.namespaces.Has(subject)}
	if now.isStub {
		f.incomplete.Insert(subject)
		if object = f.stub(object, subject); object == nil {
			return admission{wasHeld: wasHeld}
		}
		f.stubs[subject]++
		f.allStubs++
	}
	f.held[key] = now
	return admission{object: object, wasHeld: wasHeld, isSameForm: wasHeld && before == now}
}

// stub returns the stub of an object, or nil if it has none or the limits allow no more.
func (f *filter) stub(object client.Object, subject string) client.Object {
	count := f.stubs[subject]
	isOverTotal := count >= FewStubs && f.allStubs >= maxStubsOfAll
	if f.policy.Stub == nil || count >= f.policy.MaxStubs || isOverTotal {
		return nil
	}
	return f.policy.Stub(object)
}

// takePending returns a namespace that has to be listed again and the objects that are held about it. If there is none,
// it returns a channel that is closed when there may be one.
func (f *filter) takePending() (namespace string, held sets.Set[types.NamespacedName], changed <-chan struct{}) {
	f.scope.mu.Lock()
	defer f.scope.mu.Unlock()
	if namespace, exists := f.pending.PopAny(); exists {
		return namespace, f.keysAbout(namespace), nil
	}
	return "", nil, f.scope.changed
}

// listed notes the result of listing a namespace again.
func (f *filter) listed(namespace string, err error) {
	f.scope.mu.Lock()
	defer f.scope.mu.Unlock()
	switch {
	case err != nil:
		f.pending.Insert(namespace)
	case f.scope.namespaces.Has(namespace) && !f.pending.Has(namespace):
		f.incomplete.Delete(namespace)
		f.scope.notify()
	}
}
