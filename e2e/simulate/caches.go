package main

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/internal/state/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs/fallback"
)

// rule has the cache options of the product for one kind.
type rule struct {
	// name distinguishes two caches of the same kind.
	name      string
	kind      schema.GroupKind
	label     labels.Selector
	field     fields.Selector
	transform toolscache.TransformFunc
	indexes   map[string]client.IndexerFunc
}

// cacheRules has the rules for all caches of a replica.
type cacheRules struct {
	main     map[schema.GroupKind]*rule
	prepared *rule
	// fallback is for the Services with global IPs.
	fallback *rule
}

// newCacheRules reads the cache options of the product.
func newCacheRules() (*cacheRules, error) {
	others := caches.Kinds(mcsprovider.Kinds(mcsprovider.DefaultSubmarinerNamespace))
	options := caches.Options(others, nil, certs.WebhookConfigurationName)
	rules := &cacheRules{main: map[schema.GroupKind]*rule{}}
	for object, by := range options.ByObject {
		gk := kindOf(object)
		rules.main[gk] = newRule(gk.String(), gk, by)
	}
	for _, kind := range others {
		if _, known := rules.main[kind.GroupKind]; !known {
			rules.main[kind.GroupKind] = &rule{
				name: kind.String(), kind: kind.GroupKind, transform: options.DefaultTransform, indexes: kind.Indexes,
			}
		}
	}
	if err := view.Index(context.Background(), rules); err != nil {
		return nil, fmt.Errorf("index the caches: %w", err)
	}
	for object, by := range caches.PreparedOptions(nil).ByObject {
		rules.prepared = newRule("prepared", kindOf(object), by)
	}
	if err := view.IndexPrepared(context.Background(), &cacheRules{main: rules.preparedOnly()}); err != nil {
		return nil, fmt.Errorf("index the cache of prepared OSDs: %w", err)
	}
	for object, by := range fallback.CacheOptions(fallbackRanges).ByObject {
		rules.fallback = newRule("fallback", kindOf(object), by)
	}
	return rules, nil
}

// of returns the rules of the caches that a replica has with a provider.
func (c *cacheRules) of(p provider) []*rule {
	var rules []*rule
	for _, gk := range cachedKinds {
		if _, isOfMCS := served[gk]; !p.usesRange() || !isOfMCS || !servedWithoutMCS[gk].Empty() {
			rules = append(rules, c.main[gk])
		}
	}
	rules = append(rules, c.prepared)
	if p == providerFallback {
		rules = append(rules, c.fallback)
	}
	return rules
}

// preparedOnly returns the rule of the cache for prepared OSDs, which is the second one for its kind.
func (c *cacheRules) preparedOnly() map[schema.GroupKind]*rule {
	return map[schema.GroupKind]*rule{c.prepared.kind: c.prepared}
}

func newRule(name string, gk schema.GroupKind, by cache.ByObject) *rule {
	return &rule{
		name: name, kind: gk, label: by.Label, field: by.Field, transform: by.Transform,
		indexes: map[string]client.IndexerFunc{},
	}
}

func (c *cacheRules) IndexField(_ context.Context, object client.Object, field string, of client.IndexerFunc) error {
	c.main[kindOf(object)].indexes[field] = of
	return nil
}

// keep returns the object as the cache stores it, or nil if the cache does not select it.
func (r *rule) keep(of *revision) client.Object {
	if of == nil || of.object == nil {
		return nil
	}
	if kept, done := of.kept[r.name]; done {
		return kept
	}
	var kept client.Object
	if r.selects(of.object) {
		kept, _ = of.object.DeepCopyObject().(client.Object)
		if r.transform != nil {
			transformed, err := r.transform(kept)
			if err != nil {
				panic(fmt.Sprintf("transform %s for the cache: %v", of.object.GetName(), err))
			}
			kept, _ = transformed.(client.Object)
		}
	}
	of.kept[r.name] = kept
	return kept
}

func (r *rule) selects(o client.Object) bool {
	if r.label != nil && !r.label.Matches(labels.Set(o.GetLabels())) {
		return false
	}
	return r.field == nil || r.field.Matches(fields.Set{"metadata.name": o.GetName()})
}

// indexed returns the values of a cache index for the revision.
func (r *rule) indexed(of *revision, kept client.Object, field string) []string {
	key := r.name + "/" + field
	if values, done := of.indexed[key]; done {
		return values
	}
	index, known := r.indexes[field]
	if !known {
		panic(fmt.Sprintf("the cache %s has no index %s", r.name, field))
	}
	of.indexed[key] = index(kept)
	return of.indexed[key]
}

// installed has the served version of each third-party kind.
type installed map[schema.GroupKind]schema.GroupVersionKind

func (i installed) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	gvk, ok := i[gk]
	return gvk, ok
}

func (installed) Wait(context.Context) error { return nil }
