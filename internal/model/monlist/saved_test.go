package monlist_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

func TestListAsPeopleSaveItIsCorrectedLikeACleanOne(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	space := func() string { return pick("", " ", "\t", "\n", "\r\n", "\u00a0") }
	actual := map[string]netip.Addr{"c": netip.MustParseAddr("242.0.0.3")}
	for range 500 {
		var saved strings.Builder
		saved.WriteString(pick("", "\ufeff", ","))
		for _, entry := range [][2]string{{"a", "242.0.0.1:6789"}, {"b", "[fd00::2]:3300"}, {"c", "10.96.0.6:6789"}} {
			quote := pick("", `"`, "'")
			saved.WriteString(space() + quote + entry[0] + space() + "=" + space() + entry[1] + quote + space())
			saved.WriteString(pick(",", ",,", "\n"))
		}
		corrected, wrong, err := monlist.Correct(saved.String(), actual)
		require.NoError(t, err, "%q", &saved)
		require.Equal(t, "a=242.0.0.1:6789,b=[fd00::2]:3300,c=242.0.0.3:6789", corrected, "%q", &saved)
		require.Len(t, wrong, 1)
	}
}

func TestStoredListThatRookCannotReadIsReported(t *testing.T) {
	for data, want := range map[string]string{
		"a=242.0.0.1:6789\n": "white space", "a=242.0.0.1:6789,b=mon-b": `"b=mon-b"`,
	} {
		list := monlist.Summarize(&corev1.ConfigMap{Data: map[string]string{"data": data}})
		require.Equal(t, 1, list.Mons)
		require.Contains(t, list.Malformed, want)
	}
	require.Empty(t, monlist.Summarize(&corev1.ConfigMap{Data: map[string]string{"data": "a=1.2.3.4:6789"}}).Malformed)
}

func TestWhiteSpaceInsideOfAnAddressIsRemoved(t *testing.T) {
	corrected, _, err := monlist.Correct("a=[ fd00::1 ]:6789,b=10.0.\n0.2:6789", nil)
	require.NoError(t, err)
	require.Equal(t, "a=[fd00::1]:6789,b=10.0.0.2:6789", corrected)
}

func TestCorrectedCSIConfigurationIsBounded(t *testing.T) {
	list := func(mons int) *corev1.ConfigMap {
		var entries []string
		for i := range mons {
			entries = append(entries, fmt.Sprintf("m%d=242.0.%d.%d:6789", i, i/200, i%200))
		}
		return &corev1.ConfigMap{Data: map[string]string{"data": strings.Join(entries, ",")}}
	}
	require.Nil(t, monlist.ReadStoredMons(list(700)))
	config := "[" + strings.Repeat(`{"clusterID":"rook-ceph","monitors":[]},`, 5000) + "{}]"
	updated, _, err := monlist.UpdateCSIConfig(config,
		map[string]monlist.StoredMons{"rook-ceph": monlist.ReadStoredMons(list(30))})
	require.ErrorContains(t, err, "too large")
	require.Equal(t, config, updated)
}
