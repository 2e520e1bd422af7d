package probe

import (
	"fmt"
	"net/netip"
	"path"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Verdict is the result of a conversation. Each has a section in docs/set-up/connect.md#test-the-connection.
type Verdict string

// The verdicts.
const (
	OK               Verdict = "ok"
	Reached          Verdict = "reached"
	NotRouted        Verdict = "no_route"
	ConnRefused      Verdict = "refused"
	ConnSwallowed    Verdict = "swallowed"
	NoResponse       Verdict = "says_nothing"
	OtherServer      Verdict = "not_ceph"
	WrongDaemon      Verdict = "wrong_daemon"
	AdvertisesOther  Verdict = "advertises_other"
	LargeFramesLost  Verdict = "large_frames_lost"
	NoAddress        Verdict = "no_address"
	CouldNotBeProbed Verdict = "could_not_be_probed"
)

// Level is how bad a verdict is.
type Level string

// The levels.
const (
	LevelOK      Level = "ok"
	LevelFault   Level = "fault"
	LevelUnknown Level = "unknown"
)

// seeLoadBalancer is for an address that doesn't arrive anywhere, which its own cluster can't notice.
const seeLoadBalancer = "If a load balancer such as MetalLB assigns the address, check that it also announces it, " +
	"and that the router has a route to the range (" + advice.Docs + "set-up/range.md#announce-the-addresses)"

// verdicts maps each verdict to its level and its remedy.
var verdicts = map[Verdict]struct {
	level Level
	do    advice.Text
}{
	OK:      {level: LevelOK},
	Reached: {level: LevelOK},
	NotRouted: {
		LevelFault,
		advice.Say("either the route to the global IPs is missing, or the Service has no endpoints. Run ip route "+
			"get ADDRESS on the node, and check that the daemon's pod is running. "+seeLoadBalancer+". %s",
			advice.ShowConnections().After("If you use Submariner, also check the tunnel")),
	},
	ConnRefused: {
		LevelFault,
		advice.Say("check that the daemon is running, and that its Service has endpoints and exports this port"),
	},
	ConnSwallowed: {
		LevelFault,
		advice.Say("look for a firewall or a NetworkPolicy on the way, and check that the daemon's Service " +
			"still has this global IP. " +
			"Between two clusters with the range provider, also check the way back: the client's cluster " +
			"must masquerade its pods to their nodes (with Cilium, the global IPs must be outside " +
			"ipv4NativeRoutingCIDR), the node networks of both clusters must differ, and the daemon's " +
			"cluster needs a route to the client's nodes. " + seeLoadBalancer),
	},
	NoResponse: {
		LevelFault,
		advice.Say("the daemon may be starting or stopping: probe again in a minute, and then read its log. If the " +
			"daemon is running, look for a proxy or load balancer without a backend"),
	},
	OtherServer: {
		LevelFault, advice.AddressesOfPeer().After("find the owner of this address in the daemon's cluster"),
	},
	WrongDaemon: {
		LevelFault,
		advice.Say("another Service has this global IP now, or the list is old. %s", seePeer),
	},
	AdvertisesOther: {
		LevelFault,
		advice.Say("the daemon disconnects every client that connects to this address. %s", seePeer),
	},
	LargeFramesLost: {
		LevelFault,
		advice.Say("full-size packets are dropped, so lower the MTU of the pod network, or clamp the MSS on the " +
			"gateways. That only helps new connections, so restart rbd-mirror afterwards"),
	},
	NoAddress: {
		LevelUnknown, advice.Say("the daemon has no global IP. %s", seePeer),
	},
	CouldNotBeProbed: {LevelUnknown, advice.Say("fix that, and probe again")},
}

// mdsAdvice describes a symptom of an unreachable MDS that is easily mistaken for a problem with the keys (measured
// with Ceph 20.2.4).
const mdsAdvice = `. If the MDS advertises a pod IP, a client in another cluster can reach one of its own daemons ` +
	`instead, which logs "could not decrypt ticket info" although the keys are correct`

// Finding is the result for one port of a daemon.
type Finding struct {
	// From is the kubeconfig context of the cluster that made the connection, and To is the context of the daemon's
	// cluster. They are equal for a connection from the host network of the daemon's own cluster, and empty for a
	// connection from this machine.
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
	// Node is the node from which a pod made the connection. It is empty for a connection from this machine.
	Node       string `json:"node,omitempty"`
	Daemon     string `json:"daemon"`
	Address    string `json:"address"`
	Protocol   string `json:"protocol,omitempty"`
	Entity     string `json:"entity,omitempty"`
	Advertised string `json:"advertised,omitempty"`
	// SeenAs is the address of the client as the daemon sees it.
	SeenAs      string      `json:"seenAs,omitempty"`
	Verdict     Verdict     `json:"verdict"`
	Level       Level       `json:"level"`
	Description string      `json:"message,omitempty"`
	Do          advice.Text `json:"do,omitzero"`
}

// Judge returns the findings from the conversations with one daemon.
func Judge(target Target, conversations []Conversation) []Finding {
	if !target.Address.IsValid() {
		return []Finding{finding(target, Conversation{Verdict: NoAddress, Problem: "it has no global IP"})}
	}
	answers := slices.ContainsFunc(conversations, func(c Conversation) bool { return c.Verdict == OK })
	var findings []Finding
	for _, result := range conversations {
		// A refused connection can be normal if the daemon answers on another port. Listening for msgr v1 is optional,
		// and a daemon of unknown type is probed on the ports of all types.
		isV1Port := result.Endpoint.Port() == portMonV1 || result.Endpoint.Port() == portOSDV1
		isOptionalPort := target.Want == 0 || isV1Port
		if result.Verdict == ConnRefused && answers && isOptionalPort {
			continue
		}
		// An OSD without msgr v1 uses that port for replication, so no client connects to it.
		if result.Endpoint.Port() == portOSDV1 && result.Protocol == "v2" && len(conversations) > 1 {
			continue
		}
		if result.Verdict == OK || result.Verdict == LargeFramesLost {
			want := target.Want
			if want == 0 {
				want = kindAt(result.Endpoint.Port())
			}
			result = judge(want, result, conversations)
		}
		findings = append(findings, finding(target, result))
	}
	return findings
}

// NotProbed returns the finding for connections that couldn't be tried. The node can be empty.
func NotProbed(node string, cause error) Finding {
	f := finding(Target{}, Conversation{Verdict: CouldNotBeProbed, Problem: cause.Error()})
	f.Node = node
	return f
}

// WithDeployment settles the verdict Reached with the address in the daemon's Deployment, which is invalid if the
// daemon advertises its pod IP.
func (f Finding) WithDeployment(advertised netip.Addr) Finding {
	if f.Verdict != Reached {
		return f
	}
	f.Verdict, f.Description = OK, ""
	if dialed, _ := netip.ParseAddrPort(f.Address); dialed.Addr() != advertised {
		own := "its pod IP"
		if advertised.IsValid() {
			own = advertised.String()
		}
		f.Verdict, f.Level = AdvertisesOther, LevelFault
		f.Description = fmt.Sprintf("its Deployment makes the daemon advertise %s, not %s", own, dialed.Addr())
	}
	return f.WithRemedy()
}

// BeforeMigration returns the finding for a daemon that isn't meant to advertise its global IP yet. It is then enough
// that a daemon of the right kind answers there.
func (f Finding) BeforeMigration() Finding {
	if f.Verdict == AdvertisesOther {
		f.Verdict = OK
		f.Level = LevelOK
		f.Description = ""
		f.Do = advice.Text{}
	}
	return f
}

// WithRemedy returns the finding with the remedy for its verdict and its daemon.
func (f Finding) WithRemedy() Finding {
	f.Do = verdicts[f.Verdict].do
	if kindOf(f.Daemon) == EntityMDS && f.Level != LevelOK {
		f.Do.Words += mdsAdvice
	}
	return f
}

// withoutStandbys flattens the findings, and drops those of a mgr that refuses all connections while another mgr in its
// namespace doesn't. Such a mgr is a standby, and standbys don't listen.
func withoutStandbys(targets []Target, findings [][]Finding) []Finding {
	refuses := func(i int) bool {
		return !slices.ContainsFunc(findings[i], func(f Finding) bool { return f.Verdict != ConnRefused })
	}
	hasActive := map[string]bool{}
	for i, target := range targets {
		if target.Want == EntityMgr && !refuses(i) {
			hasActive[path.Dir(target.Daemon)] = true
		}
	}
	var kept []Finding
	for i, target := range targets {
		if target.Want != EntityMgr || !refuses(i) || !hasActive[path.Dir(target.Daemon)] {
			kept = append(kept, findings[i]...)
		}
	}
	return kept
}

// judge changes the verdict of a conversation if the daemon that answered is of the wrong type, or advertises a
// different address from the one that was dialed, or doesn't say which one it advertises.
func judge(want Entity, result Conversation, conversations []Conversation) Conversation {
	// A daemon reports the address that it advertises only by msgr v1.
	var advertised netip.AddrPort
	v1 := slices.IndexFunc(conversations, func(c Conversation) bool { return c.Verdict == OK && c.Protocol == "v1" })
	if v1 >= 0 {
		advertised = conversations[v1].Advertised
	}
	switch {
	case result.Entity != 0 && want != 0 && result.Entity != want:
		result.Verdict = WrongDaemon
		result.Problem = fmt.Sprintf("the daemon that answers is of type %s, not %s", result.Entity, want)
	case result.Verdict == LargeFramesLost:
	case v1 < 0:
		result.Verdict = Reached
		result.Problem = "the address that the daemon advertises wasn't checked, because only msgr1 reveals it"
	case result.Protocol == "v1" && result.Advertised != result.Endpoint,
		advertised.Addr() != result.Endpoint.Addr():
		result.Verdict = AdvertisesOther
		result.Problem = fmt.Sprintf("the daemon advertises %s, not %s", advertised, result.Endpoint)
	}
	return result
}

func finding(target Target, result Conversation) Finding {
	f := Finding{
		Daemon: target.Daemon, Protocol: result.Protocol,
		Verdict: result.Verdict, Level: verdicts[result.Verdict].level, Description: result.Problem,
	}.WithRemedy()
	if result.Entity != 0 {
		f.Entity = result.Entity.String()
	}
	if result.Endpoint.IsValid() {
		f.Address = result.Endpoint.String()
	}
	if result.Advertised.IsValid() {
		f.Advertised = result.Advertised.String()
	}
	if result.Seen.IsValid() {
		f.SeenAs = result.Seen.Addr().String()
	}
	return f
}

var seePeer = advice.StatusOfPeer().After("See the status of the daemon's cluster")
