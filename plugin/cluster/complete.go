package cluster

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Resource is a kind of object whose names the shell can complete.
type Resource struct {
	name         schema.GroupVersionResource
	isNamespaced bool
}

var rookAPI = schema.GroupVersion{Group: rook.CephGroup, Version: rook.CephAPIVersion}

// The resources that arguments and flags can name.
var (
	NamespaceNames    = Resource{name: corev1.SchemeGroupVersion.WithResource("namespaces")}
	StorageClassNames = Resource{name: storagev1.SchemeGroupVersion.WithResource("storageclasses")}
	PVCNames          = Resource{corev1.SchemeGroupVersion.WithResource("persistentvolumeclaims"), true}
	PoolNames         = Resource{rookAPI.WithResource("cephblockpools"), true}
)

// completionTimeout keeps the shell responsive while a cluster is down.
const completionTimeout = 2 * time.Second

// Names returns the names of the objects in the selected cluster and namespace. It returns none after an error, because
// the shell has no place to show it.
func (c *Flags) Names(ctx context.Context, of Resource) (names []string) {
	config, err := c.Config.ClientConfig()
	if err != nil {
		return nil
	}
	api, err := metadata.NewForConfig(config)
	if err != nil {
		return nil
	}
	namespace := ""
	if of.isNamespaced {
		if namespace, _, err = c.Config.Namespace(); err != nil {
			return nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	list, err := api.Resource(of.name).Namespace(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil
	}
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	return names
}

// Names returns the names of the objects in the contexts with which the arguments begin, or in the current context if
// there is no argument yet. It asks both clusters at once, because either can be down.
func (o TwoContexts) Names(ctx context.Context, of Resource, args []string, namespace string) []string {
	contexts := args[:min(len(args), 2)]
	if len(contexts) == 0 {
		contexts = []string{""}
	}
	found := make([][]string, len(contexts))
	var requests sync.WaitGroup
	for i, name := range contexts {
		requests.Go(func() { found[i] = o.Select(name, namespace).Names(ctx, of) })
	}
	requests.Wait()
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(found...))))
}

// CompleteFlag lets the shell complete the flag with the result of Names, for the namespace in the command's -n.
func (o *TwoContexts) CompleteFlag(cmd *cobra.Command, flag string, of Resource) {
	_ = cmd.RegisterFlagCompletionFunc(flag,
		func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			namespace, _ := cmd.Flags().GetString("namespace")
			return continueList(typed, o.Names(cmd.Context(), of, args, namespace)), cobra.ShellCompDirectiveNoFileComp
		})
}

// continueList returns the ways to complete the last item of a comma-separated list with one of the names.
func continueList(typed string, names []string) (lists []string) {
	earlier := typed[:strings.LastIndex(typed, ",")+1]
	for _, name := range without(names, strings.Split(earlier, ",")) {
		lists = append(lists, earlier+name)
	}
	return lists
}

// CompleteWithContexts lets the shell complete the flag with the contexts in the arguments.
func CompleteWithContexts(cmd *cobra.Command, flag string) {
	_ = cmd.RegisterFlagCompletionFunc(flag,
		func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			return args[:min(len(args), 2)], cobra.ShellCompDirectiveNoFileComp
		})
}

// CompletePVCs lets the shell complete the arguments after the two contexts with the names of PVCs. Call it after
// AddTo.
func (o *TwoContexts) CompletePVCs(cmd *cobra.Command) {
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) < 2 {
			return o.unusedContexts(args), cobra.ShellCompDirectiveNoFileComp
		}
		namespace, _ := cmd.Flags().GetString("namespace")
		return without(o.Names(cmd.Context(), PVCNames, args, namespace), args[2:]), cobra.ShellCompDirectiveNoFileComp
	}
}

func without(names, used []string) []string {
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(used, name) })
}
