package view

import (
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// ResolveNewDaemons sets Options.ResolvesNewDaemons.
func (v *View) ResolveNewDaemons() { v.resolvesNewDaemons = true }

// Store returns Options.Store.
func (v *View) Store() *store.Store { return v.records.(*store.Store) }

// Provider returns the only provider, which SetProvider replaces.
func (v *View) Provider() resolver.Provider {
	return v.resolver.Registered()[0].Exports.(resolver.Provider)
}

func (v *View) SetProvider(p resolver.Provider) {
	v.resolver = resolver.New(resolver.ForAll("test", p))
}
