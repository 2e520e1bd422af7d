package gather

import (
	"bytes"
	"context"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// gatherLogs adds the logs of the replicas. If a namespace is selected, it omits the lines about other enabled ones.
func gatherLogs(ctx context.Context, c cluster.Connection, a *archive, pods []corev1.Pod) {
	var enabled []string
	if c.Namespace != "" {
		var err error
		if enabled, err = c.View.EnabledNamespaces(ctx); err != nil {
			a.add("logs", nil, err)
			return
		}
	}
	for i := range pods {
		for name, options := range map[string]*corev1.PodLogOptions{".log": {}, "-previous.log": {Previous: true}} {
			options.LimitBytes = new(int64(maxLog))
			text, err := c.Core.Pods(c.ManagerNamespace).GetLogs(pods[i].Name, options).DoRaw(ctx)
			a.add(pods[i].Name+name, withoutOtherNamespaces(text, c.Namespace, enabled), err)
		}
	}
}

var wordInLog = regexp.MustCompile(`[-\w]+`)

// withoutOtherNamespaces returns the lines of a log that name the selected namespace, or no enabled one. It compares
// words, because errors have the namespace in their text and not in a field.
func withoutOtherNamespaces(log []byte, selected string, enabled []string) []byte {
	var kept []byte
	for line := range bytes.Lines(log) {
		words := wordInLog.FindAllString(string(line), -1)
		isNamed := func(namespace string) bool { return slices.Contains(words, namespace) }
		if isNamed(selected) || !slices.ContainsFunc(enabled, isNamed) {
			kept = append(kept, line...)
		}
	}
	return kept
}
