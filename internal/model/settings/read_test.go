package settings_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

type entries = map[string]string

func namespace(labels, annotations entries) *metav1.ObjectMeta {
	withPrefix := func(short entries) entries {
		full := entries{"example.com/migration": "false"}
		for name, value := range short {
			full[settings.Prefix+name] = value
		}
		return full
	}
	return &metav1.ObjectMeta{Name: "rook-ceph", Labels: withPrefix(labels), Annotations: withPrefix(annotations)}
}

func TestReadReturnsEachSetting(t *testing.T) {
	got := settings.Read(namespace(
		entries{
			"enabled": "true", "cephfs": "true", "mgr": "false", "migrate": "false", "mon-migration": "move",
			"rollback": "true", "reads-metrics": "true",
		},
		entries{
			"cidr": "10.200.1.0/24", "source-ranges": "10.0.0.0/8", "service-labels": `{"a":"b"}`,
			"service-annotations": `{"c":"d"}`,
		}))
	require.Equal(t, settings.Namespace{
		Enabled: true, Rollback: true, Types: []rook.Type{rook.MDS}, MigrationOff: true,
		MonMethod: "move", CIDR: "10.200.1.0/24", SourceRanges: "10.0.0.0/8",
		Services: settings.ServiceMetadata{Labels: entries{"a": "b"}, Annotations: entries{"c": "d"}},
	}, got)
}

func TestMistakeNamesTheKeyAndTheRemedy(t *testing.T) {
	for name, c := range map[string]struct {
		labels, annotations entries
		key, remedy         string
	}{
		"a misspelled label":      {entries{"migration": "false"}, nil, "migration", "mgr, migrate, mon-migration"},
		"a misspelled annotation": {nil, entries{"source-range": "10.0.0.0/8"}, "source-range", "cidr, source-ranges"},
		"the wrong place":         {nil, entries{"mon-migration": "move"}, "mon-migration", "to the labels"},
		"a capital letter":        {entries{"rollback": "True"}, nil, "rollback", "set it to true or false"},
		"another word":            {entries{"cephfs": "yes"}, nil, "cephfs", "set it to true or false"},
		"an unknown method":       {entries{"mon-migration": "moves"}, nil, "mon-migration", "replace or move"},
	} {
		t.Run(name, func(t *testing.T) {
			isUnknown := strings.Contains(name, "misspelled")
			written := namespace(c.labels, c.annotations)
			got := settings.Read(written)
			require.Len(t, got.Mistakes, 1)
			require.Contains(t, got.Mistakes[0], settings.Prefix+c.key+" of namespace rook-ceph")
			require.Contains(t, got.Mistakes[0], c.remedy)
			require.Equal(t, settings.Namespace{Mistakes: got.Mistakes, ServicesInDoubt: isUnknown}, got)

			cached := &metav1.ObjectMeta{Name: written.Name}
			cached.Labels, cached.Annotations = settings.TrimMetadata(written)
			require.Equal(t, got, settings.Read(cached), "the cache keeps the mistake")
		})
	}
}

func TestManyUnknownKeysHideNoSetting(t *testing.T) {
	labels := entries{"enabled": "true"}
	for i := range 1000 {
		labels[fmt.Sprint("a", i)] = "x"
	}
	kept, _ := settings.TrimMetadata(namespace(labels, nil))
	require.Len(t, kept, 5)
	require.True(t, settings.Read(&metav1.ObjectMeta{Labels: kept}).Enabled)
}
