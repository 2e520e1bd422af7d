package reach_test

import (
	"context"
	"errors"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestCheck(t *testing.T) {
	const global, pod = "242.0.0.10", "10.244.0.7"
	// answers has what the daemon at each endpoint advertises. Over msgr2 that is empty.
	type answers = map[string]string
	at := func(address, advertised string) answers {
		return answers{address + ":6800": "", address + ":6801": advertised}
	}
	for name, c := range map[string]struct {
		advertised          string
		atGlobalIP, atPodIP answers
		hasNoPod            bool
		want                reach.Verdict
	}{
		"before the restart": {atGlobalIP: at(global, pod), atPodIP: at(pod, pod), want: reach.Works},
		"after the restart": {
			advertised: global, atGlobalIP: at(global, global), hasNoPod: true, want: reach.Works,
		},
		"only the pod IP is blocked": {atGlobalIP: at(global, pod), want: reach.Works},
		"the daemon has no msgr1": {
			atGlobalIP: answers{global + ":6800": ""}, atPodIP: answers{pod + ":6800": ""}, want: reach.Works,
		},
		"a firewall":           {atPodIP: at(pod, pod), want: reach.Fails},
		"a firewall for msgr1": {atGlobalIP: answers{global + ":6800": ""}, atPodIP: at(pod, pod), want: reach.Fails},
		"another OSD answers":  {atGlobalIP: at(global, "10.244.0.8"), atPodIP: at(pod, pod), want: reach.Fails},
		"another OSD answers, and the pod IP is blocked": {atGlobalIP: at(global, "10.244.0.8"), want: reach.Unknown},
		"a NetworkPolicy": {want: reach.Unknown},
		"no pod":          {advertised: global, atPodIP: at(pod, global), hasNoPod: true, want: reach.Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			checker := reach.Checker{
				Connect: func(_ context.Context, to netip.AddrPort, _ time.Duration) (netip.Addr, error) {
					for _, all := range []answers{c.atGlobalIP, c.atPodIP} {
						if advertised, listens := all[to.String()]; listens {
							return rook.AddressOrNone(advertised), nil
						}
					}
					return netip.Addr{}, errors.New("i/o timeout")
				},
				PodIPs: func(context.Context, []rook.Daemon) (map[string]netip.Addr, error) {
					if c.hasNoPod {
						return map[string]netip.Addr{}, nil
					}
					return map[string]netip.Addr{"rook-ceph-osd-0": netip.MustParseAddr(pod)}, nil
				},
			}
			route := reach.Route{
				Daemon: rook.Daemon{Type: rook.OSD, ID: "0"}, Address: netip.MustParseAddr(global),
				Advertised: rook.AddressOrNone(c.advertised), Ports: [2]uint16{6800, 6801},
			}
			results, err := checker.Check(t.Context(), []reach.Route{route})
			require.NoError(t, err)
			require.Equal(t, c.want, results[route].Verdict, results[route].Problem)
		})
	}
}

func TestRouteIsUnknownIfThePodsCannotBeRead(t *testing.T) {
	checker := reach.Checker{PodIPs: func(context.Context, []rook.Daemon) (map[string]netip.Addr, error) {
		return nil, errors.New("pods is forbidden")
	}}
	route := reach.Route{Daemon: rook.Daemon{Type: rook.OSD, ID: "0"}, Address: netip.MustParseAddr("242.0.0.10")}
	results, err := checker.Check(t.Context(), []reach.Route{route})
	require.Error(t, err)
	require.Equal(t, reach.Result{Verdict: reach.Unknown, Problem: "pods is forbidden"}, results[route])
}
