package monlist_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

func entriesOf(t *testing.T, data string) []monlist.Endpoint {
	t.Helper()
	listed, err := monlist.Parse(data)
	require.NoError(t, err)
	return listed
}

func TestRookMemoryAfterAWrite(t *testing.T) {
	for name, c := range map[string]struct {
		known  string
		write  monlist.OperatorWrite
		wrong  string
		want   string
		isNews bool
		token  bool
	}{
		"a correct list": {write: monlist.OperatorWrite{FromMemory: true}, token: true},
		"a wrong entry is stored": {
			write: monlist.OperatorWrite{FromMemory: true}, wrong: "b=10.96.0.2:6789", want: "b=10.96.0.2:6789",
			isNews: true,
		},
		"the last wrong entry replaces the stored one": {
			known: "b=10.96.0.2:6789", write: monlist.OperatorWrite{FromMemory: true}, wrong: "c=10.96.0.3:6789",
			want: "c=10.96.0.3:6789", isNews: true,
		},
		"a correct list clears the stored entry": {
			known: "b=10.96.0.2:6789", write: monlist.OperatorWrite{FromMemory: true}, isNews: true, token: true,
		},
		"a correct list that Rook has read does not clear the stored entry": {
			known: "b=10.96.0.2:6789", write: monlist.OperatorWrite{}, want: "b=10.96.0.2:6789", token: true,
		},
		"the last of two entries of a mon is stored": {
			write: monlist.OperatorWrite{FromMemory: true}, wrong: "b=10.96.0.2:6789,b=10.96.0.3:6789",
			want: "b=10.96.0.3:6789", isNews: true,
		},
		"a wrong entry that Rook has read is added": {
			known: "b=10.96.0.2:6789", write: monlist.OperatorWrite{}, wrong: "a=242.0.0.9:6789",
			want: "a=242.0.0.9:6789,b=10.96.0.2:6789", isNews: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.write.Operator, c.write.Wrong = "rook-ceph", entriesOf(t, c.wrong)
			before := stored(monlist.RookMemory{
				Mons: entriesOf(t, c.known), ReloadRequested: fixture.Noon, TokenCorrectSince: fixture.Noon,
				Written: fixture.Noon, Operator: "rook-ceph",
			})
			after, news := before.After(c.write, fixture.Noon)
			require.Equal(t, c.want, monlist.Format(after.Mons))
			require.Equal(t, c.isNews, news)
			require.Equal(t, c.token, !after.TokenCorrectSince.IsZero(), "Rook writes the token from the same memory")
			require.Equal(t, fixture.Noon, after.ReloadRequested, "only the leader changes it")
		})
	}
}

func stored(r monlist.RookMemory) monlist.RookMemory {
	return monlist.ReadRookMemory(r.Data(), "7", "")
}

func TestTokenIsStaleWithoutAStoredState(t *testing.T) {
	of := func(memory v1alpha1.RookMemory) monlist.RookMemory {
		return monlist.ReadRookMemory(memory, "7", "this namespace")
	}
	right := monlist.OperatorWrite{Operator: "rook-ceph", FromMemory: true, ContainsGlobalIP: true}
	elsewhere := v1alpha1.RookMemory{
		Mons: []string{"b=10.96.0.2:6789"}, PeerTokenCorrectSince: metav1.NewTime(fixture.Noon),
		NamespaceUID: "another namespace",
	}
	for name, lost := range map[string]monlist.RookMemory{
		"the object was deleted":                       of(v1alpha1.RookMemory{}),
		"the object was restored from another cluster": of(elsewhere),
	} {
		t.Run(name, func(t *testing.T) {
			require.Empty(t, lost.Version)
			require.Empty(t, lost.Mons)
			require.Zero(t, lost.TokenCorrectSince)
			for _, tellsNothing := range []monlist.OperatorWrite{{FromMemory: true}, {ContainsGlobalIP: true}} {
				_, news := lost.After(tellsNothing, fixture.Noon)
				require.Equal(t, name != "the object was deleted", news)
			}
			after, news := lost.After(right, fixture.Noon)
			require.True(t, news)
			written := after.Data()
			require.Equal(
				t, v1alpha1.RookMemory{
					OperatorNamespace: "rook-ceph", Written: metav1.NewTime(fixture.Noon),
					NamespaceUID: "this namespace",
				}, written)
			require.Equal(t, "7", of(written).Version)
		})
	}
}

func TestRepeatedWriteIsStoredAtMostOnceInAMinute(t *testing.T) {
	write := monlist.OperatorWrite{Operator: "rook-ceph", FromMemory: true, Wrong: entriesOf(t, "b=10.96.0.2:6789")}
	known, news := monlist.RookMemory{}.After(write, fixture.Noon)
	require.True(t, news)
	require.Equal(t, fixture.Noon, known.Written)
	known = stored(known)
	_, news = known.After(write, fixture.Noon.Add(time.Minute))
	require.False(t, news)
	_, news = known.After(write, fixture.Noon.Add(61*time.Second))
	require.True(t, news)
}

func TestRookMemoryRoundTrip(t *testing.T) {
	written := monlist.RookMemory{
		Mons: entriesOf(t, "b=10.96.0.2:6789"), Operator: "rook-system", Written: fixture.Noon,
		ReloadRequested:   fixture.Noon.Add(time.Second),
		TokenCorrectSince: fixture.Noon.Add(time.Minute),
	}
	r := stored(written)
	require.Equal(t, written.Data(), r.Data())
	require.Equal(t, "7", r.Version)
}

func TestCanBeInMemory(t *testing.T) {
	mons := map[string]inventory.Observed{"a": newMonWith("242.0.0.1", "10.96.0.1")}
	parse := func(data string) []monlist.Endpoint {
		parsed, err := monlist.Parse(data)
		require.NoError(t, err)
		return parsed
	}
	for written, wanted := range map[string]string{
		"a=10.96.0.1:6789": "a=10.96.0.1:6789",
		"a=10.96.0.8:6789": "a=10.96.0.8:6789",
		"a=10.96.0.9:6789": "a=10.96.0.9:6789",
		"a=10.96.0.1:22,a=198.51.100.66:6789,b=10.96.0.1:6789,evil=198.51.100.66:6789": "",
	} {
		found := monlist.CanBeInMemory(parse(written), parse("a=10.96.0.8:6789"), endpointsMap("a=10.96.0.9:6789"),
			mons)
		require.Equal(t, wanted, monlist.Format(found))
	}
	require.Empty(t, monlist.CanBeInMemory(parse("a=10.96.0.9:6789"), nil, nil, mons))
}
