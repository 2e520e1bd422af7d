package volume

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// volumeOptions are the flags that the subcommands of volume share.
type volumeOptions struct {
	cluster.TwoContexts

	namespace, selector     string
	all, allNamespaces      bool
	dryRun, yes             bool
	verbose                 bool
	timeout, requestTimeout time.Duration
	maxRate, released       string
	// doubts are the kinds of doubt that the command can have, and accepted is the value of --accept.
	doubts   []volume.DoubtKind
	accepted []string
	// ending words the last lines of the command. The operation sets it, unless it prints its own result.
	ending ending.Hook
}

func (o *volumeOptions) addSelection(cmd *cobra.Command) {
	o.AddTo(cmd)
	f := cmd.Flags()
	f.StringVarP(&o.namespace, "namespace", "n", "", "namespace of the PVCs (default: the namespace of the contexts)")
	f.StringVarP(&o.selector, "selector", "l", "", "select PVCs by label")
	f.BoolVar(&o.all, "all", false, "select all PVCs in the namespace")
	f.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "select PVCs in all namespaces")
	o.addRequestTimeout(cmd)
	o.CompletePVCs(cmd)
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
}

func (o *volumeOptions) addRequestTimeout(cmd *cobra.Command) {
	cmd.Flags().DurationVar(&o.requestTimeout, "request-timeout", time.Minute,
		"how long to wait for each response from an API server or from Ceph")
}

func (o *volumeOptions) addMaxRate(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.maxRate, "max-rate", "", "bytes per second that each cluster may read while the "+
		"application runs, such as 100Mi (default: no limit)")
}

func (o *volumeOptions) addReleased(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.released, "released", "",
		"what to do with volumes whose PVC has been deleted: move or leave")
	_ = cmd.RegisterFlagCompletionFunc("released",
		cobra.FixedCompletions([]string{string(failover.MoveReleased), string(failover.LeaveReleased)},
			cobra.ShellCompDirectiveNoFileComp))
}

func (o *volumeOptions) parseReleased() (failover.ReleasedChoice, error) {
	choice := failover.ReleasedChoice(o.released)
	if choice != failover.NoChoice && choice != failover.MoveReleased && choice != failover.LeaveReleased {
		return "", fmt.Errorf("--released is %q, but it must be move or leave", o.released)
	}
	return choice, nil
}

// parseMaxRate returns bytes per second, or zero if there is no limit.
func (o *volumeOptions) parseMaxRate() (int64, error) {
	if o.maxRate == "" {
		return 0, nil
	}
	// A smaller value is almost certainly a mistake, such as 100 or 100m instead of 100Mi.
	rate, err := resource.ParseQuantity(o.maxRate)
	if err != nil || rate.CmpInt64(1<<20) < 0 {
		return 0, fmt.Errorf("--max-rate is %q, but it must be at least 1Mi bytes per second, such as 100Mi", o.maxRate)
	}
	return rate.Value(), nil
}

// selection returns the PVCs that follow the two contexts in the arguments, or that the flags select.
func (o *volumeOptions) selection(args []string) (pvc.Selection, error) {
	if !cluster.AreTwoContexts(args[:min(len(args), 2)]) {
		return pvc.Selection{}, cluster.ErrContexts
	}
	return o.selectionIn(args[:2], args[2:])
}

// selectionIn returns the PVCs with these names in the clusters of the contexts, or those that the flags select.
func (o *volumeOptions) selectionIn(contexts, names []string) (s pvc.Selection, err error) {
	if o.requestTimeout <= 0 {
		return s, fmt.Errorf("--request-timeout is %s, but it must be a positive duration, "+
			"such as 2m", o.requestTimeout)
	}
	var named string
	isNamespace := func(prefix string) bool { return o.meansNamespace(contexts, prefix) }
	if named, s.Names, err = parseNames(names, o.namespace, isNamespace); err != nil {
		return s, err
	}
	// NAMESPACE/PVC is what the commands print with -A, so the user is likely to leave that flag in.
	selectsWholeCluster := o.allNamespaces && o.selector == "" && named == ""
	selectsAll := o.all || selectsWholeCluster
	ways := slices.DeleteFunc([]bool{len(s.Names) > 0, o.selector != "", selectsAll},
		func(isUsed bool) bool { return !isUsed })
	if len(ways) != 1 {
		return s, errors.New("select the volumes with exactly one of: PVC names, -l, --all or -A")
	}
	if s.Labels, err = labels.Parse(o.selector); err != nil {
		return s, fmt.Errorf("parse --selector: %w", err)
	}
	if named != "" {
		s.Namespace = named
		return s, nil
	}
	if o.allNamespaces {
		if o.namespace != "" {
			return s, errors.New("use either -n or -A, not both")
		}
		return s, nil
	}
	for _, name := range contexts {
		// The context of a lost cluster can be gone too.
		namespace, _, err := o.Select(name, o.namespace).Config.Namespace()
		if err == nil && s.Namespace != "" && namespace != s.Namespace {
			return s, fmt.Errorf("the contexts have different namespaces, %s and %s. Choose "+
				"one with -n", s.Namespace, namespace)
		}
		s.Namespace = cmp.Or(s.Namespace, namespace)
	}
	s.Namespace = cmp.Or(s.Namespace, metav1.NamespaceDefault)
	return s, nil
}
