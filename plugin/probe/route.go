package probe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/network/cilium"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// route is the way from the clients in one site to the daemons of the peer, or to those of the same site.
type route struct {
	from, to Site
	// acceptsUnmigrated is true if it's enough that a daemon which hasn't been migrated answers at its global IP.
	acceptsUnmigrated bool
}

// Peer connects to the daemons of one site from the nodes of rbd-mirror in the other, or from any node if it doesn't
// run yet, and prints the result. It returns an error unless all daemons answer at their global IPs and advertise them.
func (p Pods) Peer(cmd *cobra.Command, from, to Site) error {
	r := route{from: from, to: to}
	findings := r.test(cmd, p)
	if err := r.print(cmd, findings, &output.Flags{}); err != nil {
		return err
	}
	if err := verdict(findings); err != nil {
		return fmt.Errorf("from %s to %s, %w", from.Name, to.Name, err)
	}
	return nil
}

func (r route) isLocal() bool { return r.from.Name == r.to.Name }

// String says where the connections come from and go to.
func (r route) String() string {
	if r.isLocal() {
		return fmt.Sprintf("from the nodes of %s to its own daemons", r.from.Name)
	}
	return fmt.Sprintf("from %s to the daemons in %s", r.from.Name, r.to.Name)
}

// flags are for the commands in a remedy, in which the peer is the cluster of the daemon.
func (r route) flags() advice.Connection {
	flags := r.from.Flags
	flags.PeerFlags = r.to.Flags.Flags
	return flags
}

// test returns at least one finding. Whatever couldn't be tested has a finding with an unknown level.
func (r route) test(cmd *cobra.Command, pods Pods) []cephprobe.Finding {
	output.PrintText(cmd.ErrOrStderr(), "", fmt.Sprintf("probing %s", r))
	r.warnOfReturnPath(cmd)
	all := daemonsOf(r.to.Snapshot)
	findings, err := r.connect(cmd.Context(), pods, all.addresses)
	if err != nil {
		findings = []cephprobe.Finding{cephprobe.NotProbed("", err)}
	}
	for i := range findings {
		f := &findings[i]
		f.From, f.To = r.from.Name, r.to.Name
		*f = f.WithDeployment(all.advertised[f.Daemon])
		if r.acceptsUnmigrated && all.unmigrated[f.Daemon] {
			*f = f.BeforeMigration()
		}
	}
	return findings
}

func (r route) connect(ctx context.Context, pods Pods, addresses []string) ([]cephprobe.Finding, error) {
	if len(addresses) == 0 {
		return nil, fmt.Errorf("namespace %s in %s has no daemons yet", r.to.Snapshot.Namespace, r.to.Name)
	}
	find := mirrorOrigins
	if r.isLocal() {
		find = nodeOrigins
	}
	origins, err := find(ctx, r.from.Connection)
	if err != nil {
		return nil, err
	}
	return pods.runAll(ctx, r.from.Connection, origins, addresses), nil
}

// print prints one sentence if all connections work, and otherwise those that don't. The wide format has them all.
func (r route) print(cmd *cobra.Command, findings []cephprobe.Finding, outputFlags *output.Flags) error {
	out, shown := output.About(cmd.OutOrStdout(), r.flags()), findings
	if outputFlags.Format != output.Wide {
		shown = slices.DeleteFunc(slices.Clone(findings), isOK)
	}
	if verdict(findings) == nil {
		output.PrintText(out, "", r.success(findings))
	} else {
		output.PrintText(out, "", fmt.Sprintf("There are problems with the connections %s:", r))
	}
	if len(shown) == 0 {
		return nil
	}
	return printFindings(out, shown, outputFlags)
}

func (r route) success(findings []cephprobe.Finding) string {
	nodes := sets.New[string]()
	for _, f := range findings {
		nodes.Insert(f.Node)
	}
	count := len(daemonsOf(r.to.Snapshot).addresses)
	if r.isLocal() {
		return fmt.Sprintf("%s can reach its own %d daemons from every node (%d tested)",
			r.from.Name, count, len(nodes))
	}
	return fmt.Sprintf("%s can reach the %d daemons in %s from node %s",
		r.from.Name, count, r.to.Name, strings.Join(sets.List(nodes), ", "))
}

// warnOfReturnPath warns if Cilium keeps the peer from answering the pods of a cluster. The probe would only show that
// as a timeout. Submariner doesn't depend on Cilium for that, because it translates the addresses itself.
func (r route) warnOfReturnPath(cmd *cobra.Command) {
	if r.isLocal() || !r.to.Snapshot.Cluster.Provider.LacksTunnel {
		return
	}
	// The cilium check reports an error.
	config, _ := cilium.Read(cmd.Context(), r.from.Connection.Client)
	if config == nil {
		return
	}
	if found, isAtRisk := config.ReturnPath(r.to.addresses().GlobalRanges()); isAtRisk {
		output.Warn(output.About(cmd.ErrOrStderr(), r.flags()),
			advice.Warning{Subject: r.from.Name, Text: found.Found, Remedy: found.Do.Words})
	}
}
