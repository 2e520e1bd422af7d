// Package probe has the command probe, which tests from this machine or from a temporary pod whether the daemons of
// another cluster can be reached. The connections themselves are made by internal/probe, which the manager also uses.
package probe

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/probe"
)

// The defaults of --timeout and --pod-timeout.
const (
	probeTimeout    = 5 * time.Second
	probePodTimeout = 3 * time.Minute
)

type probeFlags struct {
	tokenFile, statusFile string
	globalCIDRs           []string
	timeout               time.Duration
	beforeMigration       bool
	output                *output.Flags

	cluster    *cluster.Flags
	inCluster  bool
	origin     Origin
	allNodes   bool
	image      string
	podTimeout time.Duration
}

// Command returns the command probe.
func Command(version string) *cobra.Command {
	var flags probeFlags
	cmd := &cobra.Command{
		Use:   "probe [--token-file FILE | --status FILE | ADDRESS...]",
		Short: "Test whether this cluster can reach another cluster's Ceph daemons",
		Long: "Test whether the mons and OSDs of another cluster can be reached from here. The probe connects to " +
			"each daemon and follows Ceph's protocol up to the point of authentication, so it doesn't need a Ceph " +
			"key and doesn't change anything in Ceph.\n" +
			"List the daemons with --status, with --token-file, or as arguments. ADDRESS is mon=IP, osd=IP, mds=IP, " +
			"mgr=IP, IP or IP:PORT. Use - as FILE to read from standard input.\n" +
			"By default, the probe runs on your own machine. With --in-cluster, it runs in a temporary pod in the " +
			"cluster that you select with kubectl's usual flags.\n" +
			"Before a migration, check that the kernel clients on every node will be able to reach the new " +
			"addresses: probe the cluster's own daemons with --all-nodes, --host-network and --before-migration.\n" +
			"To test two clusters from each other, use the peers subcommand.\n" +
			"The probe sends large frames to the daemons, but doesn't test whether large replies arrive.\n" +
			"The exit code is 0 if all daemons are usable, 1 if at least one isn't, and 2 if the result is unknown.",
		Example: "  # Save the list of east's daemons and their addresses.\n" +
			"  " + output.Program + " status --context east -A -o json > east.json\n" +
			"  # Probe them from a pod in west, in the namespace where rbd-mirror runs.\n" +
			"  " + output.Program + " probe --context west --in-cluster -n rook-ceph \\\n" +
			"    --status east.json --global-cidr 242.1.0.0/16",
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, addresses []string) error {
			ranges, err := manager.ParseRanges(flags.globalCIDRs)
			if err != nil {
				return err
			}
			if addresses, err = flags.addresses(cmd.InOrStdin(), addresses); err != nil {
				return err
			}
			var targets []cephprobe.Target
			for _, address := range addresses {
				target, err := cephprobe.ParseTarget(address)
				if err != nil {
					return err
				}
				targets = append(targets, target)
			}
			var findings []cephprobe.Finding
			if flags.inCluster || flags.allNodes || flags.origin.HostNetwork || len(flags.origin.Nodes) > 0 {
				var connected cluster.Connection
				if connected, err = flags.cluster.Connect(cmd.Context(), version, ""); err == nil {
					findings, err = flags.runPods(cmd.Context(), connected, version, addresses, cmd.ErrOrStderr())
				}
			} else {
				findings = cephprobe.Run(cmd.Context(), targets, ranges, flags.timeout)
			}
			if err != nil {
				return err
			}
			if flags.beforeMigration {
				findings = cephprobe.BeforeMigration(findings)
			}
			if err := Print(cmd.OutOrStdout(), findings, flags.output); err != nil {
				return err
			}
			return Verdict(findings)
		},
	}
	cmd.Flags().StringVar(&flags.tokenFile, "token-file", "",
		"file with the other cluster's peer token; only its mon addresses are used")
	cmd.Flags().StringVar(&flags.statusFile, "status", "",
		"file with the output of kubectl rook-clusterset status -o json in the other cluster")
	cmd.Flags().StringSliceVar(&flags.globalCIDRs, "global-cidr", nil,
		"this cluster's range of global IPs; warn if a daemon sees a source address outside it")
	cmd.Flags().DurationVar(&flags.timeout, "timeout", probeTimeout, "time limit for each step of a connection")
	flags.output = output.AddFlags(cmd, "")
	flags.cluster = cluster.AddFlags(cmd, false)
	cmd.Flags().Lookup("namespace").
		Usage = "namespace for the probe pod; use the one where rbd-mirror runs, because the egress IP can differ " +
		"between namespaces"
	cmd.Flags().BoolVar(&flags.inCluster, "in-cluster", false,
		"probe from a temporary pod; you need permission to create, get and delete pods and to get pods/log")
	cmd.Flags().StringSliceVar(&flags.origin.Nodes, "node", nil, "probe from a pod on each of these nodes")
	cmd.Flags().BoolVar(&flags.allNodes, "all-nodes", false, "probe from a pod on every node")
	cmd.MarkFlagsMutuallyExclusive("node", "all-nodes")
	cmd.Flags().BoolVar(&flags.origin.HostNetwork, "host-network", false,
		"probe from the host network, as kernel clients do; the namespace must allow host network pods")
	cmd.Flags().BoolVar(&flags.beforeMigration, "before-migration", false,
		"accept a daemon that answers at its global IP, but doesn't advertise it yet")
	cmd.Flags().StringVar(&flags.image, "image", "",
		"image for the probe pod (default: the image of the installed rook-clusterset, or else the one for this "+
			"release)")
	cmd.Flags().DurationVar(&flags.podTimeout, "pod-timeout", probePodTimeout,
		"time limit for the probe pod, including the image pull")
	return cmd
}

// addresses returns the texts for probe.ParseTarget from the source that the user chose.
func (f probeFlags) addresses(in io.Reader, addresses []string) ([]string, error) {
	if f.tokenFile == "" && f.statusFile == "" && len(addresses) > 0 {
		return addresses, nil
	}
	if hasOneFile := (f.tokenFile != "") != (f.statusFile != ""); !hasOneFile || len(addresses) > 0 {
		return nil, errors.New("specify exactly one of --token-file, --status or a list of addresses")
	}
	file, read := f.tokenFile, cephprobe.TargetsOfToken
	if f.statusFile != "" {
		file, read = f.statusFile, cephprobe.TargetsOfStatus
	}
	var text []byte
	var err error
	if file == "-" {
		text, err = io.ReadAll(in)
	} else {
		text, err = os.ReadFile(file)
	}
	if err != nil {
		return nil, fmt.Errorf("read the list of daemons: %w", err)
	}
	defer clear(text)
	return read(text)
}

// Print prints a row for each connection, and what to do about those that failed.
func Print(w io.Writer, findings []cephprobe.Finding, outputFlags *output.Flags) error {
	columns := []string{"Daemon", "Address", "Advertises", "Sees us as", "Verdict", "Protocol", "Answers"}
	hasNodes := slices.ContainsFunc(findings, func(f cephprobe.Finding) bool { return f.Node != "" })
	table := output.NewTable(5, columns...)
	if hasNodes {
		table = output.NewTable(6, slices.Insert(columns, 0, "From node")...)
	}
	var problems []output.Finding
	for _, f := range findings {
		name := strings.TrimSpace(f.Daemon + " " + f.Address)
		cells := []string{f.Daemon, f.Address, f.Advertised, f.SeenAs, string(f.Verdict), f.Protocol, f.Entity}
		if hasNodes {
			name = cmp.Or(name, "the probe") + " from node " + f.Node
			cells = slices.Insert(cells, 0, f.Node)
		}
		table.Rows = append(table.Rows, output.NewRow("v1 Daemon", "", f.Address, cells...))
		if f.Level != cephprobe.LevelOK {
			problems = append(problems, output.Finding{
				Kind: string(f.Verdict), Name: name, Text: fmt.Sprintf("(%s): %s; %s", f.Level, f.Description, f.Do),
			})
		}
	}
	if more, err := outputFlags.Print(w, output.NewList("ProbeList", findings), table, false); !more {
		return err
	}
	output.PrintFindings(w, problems)
	return nil
}

// Verdict returns the error that gives a command the exit code of the findings, or nil if all connections work.
func Verdict(findings []cephprobe.Finding) error {
	count := map[cephprobe.Level]int{}
	for _, f := range findings {
		count[f.Level]++
	}
	if faults := count[cephprobe.LevelFault]; faults > 0 {
		return output.Unhealthy(fmt.Errorf("%d of %d connections failed", faults, len(findings)))
	}
	if unknown := count[cephprobe.LevelUnknown]; unknown > 0 {
		return fmt.Errorf("the result of %d of %d connections is unknown", unknown, len(findings))
	}
	return nil
}
