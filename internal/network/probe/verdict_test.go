package probe

import (
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func answeredV2(endpoint string, entity Entity) Conversation {
	return Conversation{
		Endpoint: netip.MustParseAddrPort(endpoint), Verdict: OK, Protocol: "v2", Entity: entity,
		Seen: netip.MustParseAddrPort("242.1.0.5:40000"),
	}
}

func answeredV1(endpoint, advertised string) Conversation {
	h := Conversation{
		Endpoint: netip.MustParseAddrPort(endpoint), Verdict: OK, Protocol: "v1",
		Seen: netip.MustParseAddrPort("242.1.0.5:40000"),
	}
	if advertised != "" {
		h.Advertised = netip.MustParseAddrPort(advertised)
	}
	return h
}

func ended(endpoint string, verdict Verdict) Conversation {
	return Conversation{Endpoint: netip.MustParseAddrPort(endpoint), Verdict: verdict, Problem: "as it ended"}
}

func largeLost(h Conversation) Conversation {
	h.Verdict, h.Problem = LargeFramesLost, "it is lost"
	return h
}

func TestVerdicts(t *testing.T) {
	const v2, v1, osdV2, osdV1 = "242.0.0.10:3300", "242.0.0.10:6789", "242.0.0.10:6800", "242.0.0.10:6801"
	for name, c := range map[string]struct {
		want   Entity
		result []Conversation
		is     []Verdict
	}{
		"a reachable mon": {
			EntityMon,
			[]Conversation{answeredV2(v2, EntityMon), answeredV1(v1, v1)},
			[]Verdict{OK, OK},
		},
		"a mon answers instead of an OSD": {
			EntityOSD, []Conversation{answeredV2(osdV2, EntityMon)}, []Verdict{WrongDaemon},
		},
		"an OSD answers at the port of a mon": {
			0, []Conversation{answeredV2(v2, EntityOSD)}, []Verdict{WrongDaemon},
		},
		"an MDS answers at the port of an OSD": {0, []Conversation{answeredV2(osdV2, EntityMDS)}, []Verdict{Reached}},
		"any daemon can answer at another port": {
			0, []Conversation{answeredV2("242.0.0.10:6808", EntityMgr)}, []Verdict{Reached},
		},
		"another address is advertised": {
			EntityOSD,
			[]Conversation{answeredV2(osdV2, EntityOSD), answeredV1(osdV1, "10.244.0.9:6801")},
			[]Verdict{AdvertisesOther, AdvertisesOther},
		},
		"another port is advertised": {
			EntityOSD,
			[]Conversation{answeredV2(osdV2, EntityOSD), answeredV1(osdV1, "242.0.0.10:6803")},
			[]Verdict{OK, AdvertisesOther},
		},
		"no address is advertised": {EntityOSD, []Conversation{answeredV1(osdV1, "")}, []Verdict{AdvertisesOther}},
		"large frames are lost": {
			EntityMon,
			[]Conversation{largeLost(answeredV2(v2, EntityMon))},
			[]Verdict{LargeFramesLost},
		},
		"msgr v1 is disabled": {
			EntityMon, []Conversation{answeredV2(v2, EntityMon), ended(v1, ConnRefused)}, []Verdict{Reached},
		},
		"an OSD without msgr v1 replicates at that port": {
			EntityOSD, []Conversation{answeredV2(osdV2, EntityOSD), answeredV2(osdV1, EntityOSD)}, []Verdict{Reached},
		},
		"only the port for replication answers": {
			EntityOSD,
			[]Conversation{ended(osdV2, ConnSwallowed), answeredV2(osdV1, EntityOSD)},
			[]Verdict{ConnSwallowed},
		},
		"msgr v2 is disabled": {
			EntityMon, []Conversation{ended(v2, ConnRefused), answeredV1(v1, v1)}, []Verdict{ConnRefused, OK},
		},
		"connection refused": {
			EntityMon,
			[]Conversation{ended(v2, ConnRefused), ended(v1, ConnRefused)},
			[]Verdict{ConnRefused, ConnRefused},
		},
		"a mgr that does not listen": {
			EntityMgr,
			[]Conversation{ended(osdV2, ConnRefused), ended(osdV1, ConnRefused)},
			[]Verdict{ConnRefused, ConnRefused},
		},
		"connection refused for an unknown daemon": {
			0,
			[]Conversation{ended(v2, ConnRefused), ended(osdV2, ConnRefused)},
			[]Verdict{ConnRefused, ConnRefused},
		},
		"an OSD answers for an unknown daemon": {
			0,
			[]Conversation{
				ended(v2, ConnRefused), ended(v1, ConnRefused), answeredV2(osdV2, EntityOSD), answeredV1(osdV1, osdV1),
			},
			[]Verdict{OK, OK},
		},
		"a firewall drops packets to one port": {
			EntityMon,
			[]Conversation{answeredV2(v2, EntityMon), ended(v1, ConnSwallowed)},
			[]Verdict{Reached, ConnSwallowed},
		},
	} {
		t.Run(name, func(t *testing.T) {
			findings := Judge(Target{Daemon: "it", Want: c.want, Address: netip.MustParseAddr("242.0.0.10")}, c.result)
			var got []Verdict
			for _, f := range findings {
				got = append(got, f.Verdict)
				require.Equal(t, f.Verdict == OK, f.Description == "", "every other verdict is explained")
				require.Equal(t, f.Level == LevelOK, f.Do.Words == "")
			}
			require.Equal(t, c.is, got)
		})
	}
}

func TestDaemonWithoutAnAddressIsNotProbed(t *testing.T) {
	findings := Judge(Target{Daemon: "rook-ceph/osd.3"}, nil)
	require.Len(t, findings, 1)
	require.Equal(t, NoAddress, findings[0].Verdict)
	require.Equal(t, LevelUnknown, findings[0].Level)
}

func TestDocumentationHasEachVerdict(t *testing.T) {
	page, err := os.ReadFile("../../../docs/set-up/connect.md")
	require.NoError(t, err)
	for verdict := range verdicts {
		require.Contains(t, string(page), "| `"+string(verdict)+"` |")
	}
	require.Equal(t, len(verdicts),
		strings.Count(string(page), " | fault | ")+
			strings.Count(string(page), " | ok | ")+strings.Count(string(page), " | unknown | "))
}

func TestOnlyAStandbyMgrMayRefuseConnections(t *testing.T) {
	refused, answered := Finding{Verdict: ConnRefused}, Finding{Verdict: OK}
	for name, c := range map[string]struct {
		other   Target
		finding Finding
		want    []Finding
	}{
		"the other mgr answers": {Target{Daemon: "one/mgr.b", Want: EntityMgr}, answered, []Finding{answered}},
		"no mgr answers":        {Target{Daemon: "one/mgr.b", Want: EntityMgr}, refused, []Finding{refused, refused}},
		"a mgr of another cluster answers": {
			Target{Daemon: "two/mgr.b", Want: EntityMgr}, answered, []Finding{refused, answered},
		},
		"only a mon answers": {Target{Daemon: "one/mon.b", Want: EntityMon}, answered, []Finding{refused, answered}},
	} {
		t.Run(name, func(t *testing.T) {
			targets := []Target{{Daemon: "one/mgr.a", Want: EntityMgr}, c.other}
			require.Equal(t, c.want, withoutStandbys(targets, [][]Finding{{refused}, {c.finding}}))
		})
	}
}

func TestUnreachableMDSHasAdviceOnKeys(t *testing.T) {
	require.Regexp(t, "could not decrypt ticket info",
		Judge(Target{Daemon: "mds"}, nil)[0].Do.Words)
	require.NotContains(t, Judge(Target{Daemon: "osd"}, nil)[0].Do.Words, "MDS")
}
