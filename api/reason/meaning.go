package reason

import (
	"cmp"
	"slices"
)

// Trait is a property of a code. A code can have several.
type Trait int

// The traits of codes.
const (
	// Warning makes the event a Warning, because an admin has to act.
	Warning Trait = 1 << iota
	// WarnsWriter makes the API server return a warning to the client if the request is allowed. Rook logs each warning
	// at each reconcile.
	WarnsWriter
	// State is a state of a daemon, in status, metrics and check.
	State
	// Wrong means that a source has a wrong address, not a missing one.
	Wrong
	// Migration is for the events of a migration.
	Migration
	// NoAllocation means that the provider doesn't create an export for a daemon.
	NoAllocation
	// Probed means that only the leader can find it, because it connects to the daemons.
	Probed
)

type meaning struct {
	traits Trait
	// retry is the number of seconds after which a rejected request can succeed, because the reason is this replica at
	// this moment. Each attempt costs the API server a write, and Rook's client makes ten.
	retry int32
	// sentence follows the name of the object, for example: mon "a" has no global IP yet.
	sentence string
}

var (
	codes    []Code
	meanings = map[Code]meaning{}
)

func define(code Code, traits Trait, retry int32, sentence string) Code {
	codes = append(codes, code)
	meanings[code] = meaning{traits, retry, sentence}
	return code
}

// Sentence returns the meaning of the code, in words that follow the name of the object. For an unknown code it returns
// the code.
func (c Code) Sentence() string { return cmp.Or(meanings[c].sentence, string(c)) }

// Known returns true for a code of the table.
func (c Code) Known() bool { return meanings[c].sentence != "" }

// Is returns true for a code with the trait.
func (c Code) Is(t Trait) bool { return meanings[c].traits&t != 0 }

// RetryAfter returns the seconds after which a rejected request can succeed, or zero.
func (c Code) RetryAfter() int32 { return meanings[c].retry }

// With returns the codes with all of the traits, in the order of the table. With(0) returns every code.
func With(t Trait) []Code {
	return slices.DeleteFunc(slices.Clone(codes), func(c Code) bool { return meanings[c].traits&t != t })
}
