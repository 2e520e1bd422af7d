package view

// ResolveNewDaemons sets Options.ResolvesNewDaemons.
func (v *View) ResolveNewDaemons() { v.resolvesNewDaemons = true }
