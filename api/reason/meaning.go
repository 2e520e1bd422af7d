package reason

import (
	"slices"
)

// Trait is a property of a code. Traits are bit flags, so a code can have several.
type Trait int

// The traits of codes.
const (
	// Warning means that an admin has to act, so an event with this code has the type Warning.
	Warning Trait = 1 << iota
	// WarnsWriter means that the client gets an admission warning if its request is allowed with this code. Use it
	// sparingly, because Rook logs every warning in every reconcile.
	WarnsWriter
	// State means that the code can be a daemon's state, as status, check and the metrics show it.
	State
	// Wrong means that the provider reports a wrong address, as opposed to no address.
	Wrong
	// Migration means that the code can appear in the events of a migration.
	Migration
	// NoAllocation means that the code explains why the provider doesn't create an export for a daemon.
	NoAllocation
	// Probed means that only the leader can detect the problem, because that takes a test connection to a daemon.
	Probed
	// Ownership means that the address may belong to another cluster. It may just as well still lead to the daemon.
	Ownership
	// Unconfirmed means that a lookup returned no address. That is reported, but a known address remains usable.
	Unconfirmed
)

// meaning is what define records about a code.
type meaning struct {
	traits Trait
	// retrySeconds is how soon a denied request can succeed, or zero. It is only set for reasons that concern one of
	// our pods at one moment rather than the daemon. Rook's client makes ten attempts, and each of them costs the API
	// server a write.
	retrySeconds int32
	// sentence describes the code, and is written to follow the name of the object. For example, "has no global IP yet"
	// can follow mon "a".
	sentence string
}

var (
	codes    []Code
	meanings = map[Code]meaning{}
)

// define registers a code with its meaning, and returns the code.
func define(code Code, traits Trait, retrySeconds int32, sentence string) Code {
	codes = append(codes, code)
	meanings[code] = meaning{traits, retrySeconds, sentence}
	return code
}

// Sentence returns the description of the code, which is written to follow the name of the object. For an unknown code,
// it returns the code itself.
func (c Code) Sentence() string {
	if !c.Known() {
		return string(c)
	}
	return meanings[c].sentence
}

// Known reports whether this package defines the code.
func (c Code) Known() bool { return meanings[c].sentence != "" }

// Is reports whether the code has the trait. Given several traits, it reports whether the code has any of them.
func (c Code) Is(t Trait) bool { return meanings[c].traits&t != 0 }

// RetryAfter returns the number of seconds after which a client should retry a request that was denied with this code.
// It returns zero if a quick retry wouldn't help.
func (c Code) RetryAfter() int32 { return meanings[c].retrySeconds }

// With returns the codes that have all of the given traits, in the order of their definitions. With(0) returns every
// code.
func With(t Trait) []Code {
	return slices.DeleteFunc(slices.Clone(codes), func(c Code) bool { return meanings[c].traits&t != t })
}
