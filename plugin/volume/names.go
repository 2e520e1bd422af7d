package volume

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// claimKinds and volumeKinds are the words that kubectl takes for a PVC and for a PersistentVolume.
var (
	claimKinds  = []string{"pvc", "pvcs", "persistentvolumeclaim", "persistentvolumeclaims"}
	volumeKinds = []string{"pv", "pvs", "persistentvolume", "persistentvolumes"}
)

// namespaceTimeout is how long a cluster has to say whether it has a namespace. It may be down.
const namespaceTimeout = 3 * time.Second

// parseNames turns the arguments PVC, NAMESPACE/PVC and KIND/NAME into the names of a pvc.Selection. flag is the value
// of -n, and isNamespace decides about a prefix that can be a kind or a namespace. The returned namespace is empty
// unless one of the arguments has it.
func parseNames(args []string, flag string, isNamespace func(string) bool) (namespace string, names []string, _ error) {
	namespaces := map[string]bool{"pv": false, "persistentvolume": false}
	isKind := func(prefix string, kinds []string) bool {
		if !slices.Contains(kinds, strings.ToLower(prefix)) {
			return false
		}
		if _, isKnown := namespaces[prefix]; !isKnown {
			namespaces[prefix] = isNamespace(prefix)
		}
		return !namespaces[prefix]
	}
	unqualified := ""
	for _, arg := range args {
		switch prefix, name, hasPrefix := strings.Cut(arg, "/"); {
		case !hasPrefix:
			names, unqualified = append(names, arg), arg
		case prefix == "" || name == "" || strings.Contains(name, "/"):
			return "", nil, fmt.Errorf("%q isn't the name of a volume. Use PVC, NAMESPACE/PVC or pv/NAME", arg)
		case isKind(prefix, volumeKinds):
			names = append(names, pvc.VolumePrefix+name)
		case isKind(prefix, claimKinds):
			names, unqualified = append(names, name), name
		case flag != "" && prefix != flag:
			return "", nil, fmt.Errorf("%s isn't in namespace %s, which -n selects", arg, flag)
		case namespace != "" && prefix != namespace:
			return "", nil, fmt.Errorf("the PVCs that you name have to be in one namespace. Run the command once for "+
				"%s and once for %s, or select the PVCs with -A and -l", namespace, prefix)
		default:
			namespace, names = prefix, append(names, name)
		}
	}
	if namespace != "" && unqualified != "" && flag == "" {
		return "", nil, fmt.Errorf("it isn't clear which namespace %s is in. Write %s/%[1]s, or add -n", unqualified,
			namespace)
	}
	return namespace, names, nil
}

// meansNamespace returns whether a prefix such as pvc is the name of a namespace, as opposed to a kind. -n settles
// that. Otherwise, it is a namespace if one of the clusters has it.
func (o *volumeOptions) meansNamespace(contexts []string, prefix string) bool {
	if o.namespace != "" {
		return prefix == o.namespace
	}
	// NAMESPACE/PVC is what the commands print with -A, and kubectl never prints the short form of a kind.
	if o.allNamespaces && prefix == "pvc" {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), namespaceTimeout)
	defer cancel()
	answers := make(chan bool, len(contexts))
	for _, name := range contexts {
		c, err := plainClients(o.TwoContexts, name, namespaceTimeout)
		go func() {
			answers <- err == nil && c.Client.Get(ctx, client.ObjectKey{Name: prefix}, &corev1.Namespace{}) == nil
		}()
	}
	for range contexts {
		if <-answers {
			return true
		}
	}
	return false
}
