package volume

import (
	"fmt"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// parseNames turns the arguments PVC, NAMESPACE/PVC and pv/NAME into the names of a pvc.Selection. flag is the value of
// -n. The returned namespace is empty unless one of the arguments has it.
func parseNames(args []string, flag string) (namespace string, names []string, _ error) {
	unqualified := ""
	for _, arg := range args {
		switch prefix, name, hasPrefix := strings.Cut(arg, "/"); {
		case !hasPrefix:
			names, unqualified = append(names, arg), arg
		case prefix+"/" == pvc.VolumePrefix || prefix == "persistentvolume":
			// The long form is how kubectl get -o name prints a PersistentVolume.
			names = append(names, pvc.VolumePrefix+name)
		case prefix == "" || name == "" || strings.Contains(name, "/"):
			return "", nil, fmt.Errorf("%q isn't the name of a volume. Use PVC, NAMESPACE/PVC or pv/NAME", arg)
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
