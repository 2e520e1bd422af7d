package main

import (
	"fmt"
	"slices"
)

// provider is how the daemons of a run get their addresses.
type provider string

const (
	// providerMCS has Submariner, and providerFallback also has fallback Services.
	providerMCS      provider = "mcs"
	providerFallback provider = "fallback"
	// providerRouted and providerDelegated are the modes of the range provider. They have no CRDs of MCS.
	providerRouted    provider = "routed"
	providerDelegated provider = "delegated"
)

func (p provider) usesRange() bool { return p == providerRouted || p == providerDelegated }

// providerSets has the values of -provider. The seeds take turns over the providers of a set.
var providerSets = map[string][]provider{
	"all": {
		providerMCS, providerRouted, providerMCS, providerDelegated,
		providerMCS, providerRouted, providerFallback, providerDelegated,
	},
	"mcs":       {providerMCS},
	"fallback":  {providerFallback},
	"range":     {providerRouted, providerDelegated},
	"routed":    {providerRouted},
	"delegated": {providerDelegated},
}

// setup is what all runs of a program share. Together with a seed, it determines a run.
type setup struct {
	providers []provider
	// often has the names of the faults that happen more often.
	often []string
	rules *cacheRules
	// moves selects the runs in which mons move.
	moves bool
}

// newSetup returns the setup for a key of providerSets, or an error for an unknown name.
func newSetup(providers string, often ...string) (setup, error) {
	if providerSets[providers] == nil {
		return setup{}, fmt.Errorf("unknown provider %q", providers)
	}
	all := slices.Concat(faultActions, rangeFaults, fallbackFaults, faultsOfMoves, driftFaults)
	for _, name := range often {
		if !slices.ContainsFunc(all, func(f faultAction) bool { return f.name == name }) {
			return setup{}, fmt.Errorf("unknown fault %q", name)
		}
	}
	rules, err := newCacheRules()
	return setup{providers: providerSets[providers], often: often, rules: rules}, err
}

// providerOf ignores the lowest bit of the seed, which selects the policy keep-addresses.
func (s setup) providerOf(seed uint64) provider { return s.providers[seed/2%uint64(len(s.providers))] }
