package probe

import (
	"errors"
	"fmt"

	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
)

// parseArguments returns the targets if all arguments are addresses, and nil if they are two different contexts.
// Anything else is an error. A context can have any name, even that of an address, so the kubeconfig decides.
func parseArguments(args []string, isContext func(string) bool) ([]cephprobe.Target, error) {
	var contexts, addresses []string
	var targets []cephprobe.Target
	for _, arg := range args {
		if isContext(arg) {
			contexts = append(contexts, arg)
			continue
		}
		target, err := cephprobe.ParseTarget(arg)
		if err != nil {
			return nil, fmt.Errorf("%q is neither a context in your kubeconfig nor an address: %w", arg, err)
		}
		addresses, targets = append(addresses, arg), append(targets, target)
	}
	switch {
	case len(args) == 0:
		return nil, errors.New("specify the kubeconfig contexts of two clusters, or a list of addresses")
	case len(contexts) == 0:
		return targets, nil
	case len(addresses) > 0:
		return nil, fmt.Errorf("%q is a context in your kubeconfig, but %q is an address. Specify either two "+
			"contexts or only addresses", contexts[0], addresses[0])
	case len(contexts) == 1:
		return nil, fmt.Errorf("%q is a context in your kubeconfig, so specify the context of the other cluster too",
			contexts[0])
	case len(contexts) > 2:
		return nil, fmt.Errorf("specify two contexts, not %d", len(contexts))
	case contexts[0] == contexts[1]:
		return nil, fmt.Errorf("both contexts are %q. Specify the contexts of two different clusters", contexts[0])
	}
	return nil, nil
}
