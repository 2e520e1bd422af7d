package plugin

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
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
	output                *outputFlags

	cluster    *clusterFlags
	inCluster  bool
	image      string
	podTimeout time.Duration
}

func probeCommand(version string) *cobra.Command {
	var flags probeFlags
	cmd := &cobra.Command{
		Use:   "probe [--token-file FILE | --status FILE | ADDRESS...]",
		Short: "Show whether this cluster reaches the mons and OSDs of another",
		Long: "Run probe in the peer cluster. It connects to each mon and OSD of the other cluster and speaks Ceph's " +
			"protocol up to the authentication. It needs no key and no rights, and changes nothing.\n" +
			"ADDRESS is mon=IP, osd=IP, mds=IP, mgr=IP, IP or IP:PORT. FILE may be - for the standard input.\n" +
			"With --in-cluster, it runs in a temporary pod of the cluster that kubectl's flags select.\n" +
			"The exit code is 0 if all daemons can be used, 1 if one cannot, and 2 if the result is unknown.",
		Example: "  # In the other cluster: list the daemons and their addresses.\n" +
			"  " + called + " status --context east -A -o json > east.json\n" +
			"  # In this cluster: probe them from a pod in the namespace of rbd-mirror.\n" +
			"  " + called + " probe --context west --in-cluster -n rook-ceph \\\n" +
			"    --status east.json --global-cidr 242.1.0.0/16",
		RunE: func(cmd *cobra.Command, addresses []string) error {
			ranges, err := manager.ParseRanges(flags.globalCIDRs)
			if err != nil {
				return err
			}
			if addresses, err = flags.addresses(cmd.InOrStdin(), addresses); err != nil {
				return err
			}
			var targets []probe.Target
			for _, address := range addresses {
				target, err := probe.ParseTarget(address)
				if err != nil {
					return err
				}
				targets = append(targets, target)
			}
			var findings []probe.Finding
			if flags.inCluster {
				findings, err = flags.runPod(cmd.Context(), version, addresses, cmd.ErrOrStderr())
			} else {
				findings = probe.Run(cmd.Context(), targets, ranges, flags.timeout)
			}
			if err != nil {
				return err
			}
			if err := printProbe(cmd.OutOrStdout(), findings, flags.output); err != nil {
				return err
			}
			return probeVerdict(findings)
		},
	}
	cmd.Flags().StringVar(&flags.tokenFile, "token-file", "",
		"file with the bootstrap peer token of the other cluster; its key is not read")
	cmd.Flags().StringVar(&flags.statusFile, "status", "",
		"file with the output of kubectl rook-clusterset status -o json in the other cluster")
	cmd.Flags().StringSliceVar(&flags.globalCIDRs, "global-cidr", nil,
		"range of this cluster's global IPs, which daemons should see as the source address")
	cmd.Flags().DurationVar(&flags.timeout, "timeout", probeTimeout, "time limit for each step of a connection")
	flags.output = newOutputFlags(cmd, "")
	flags.cluster = newNamespaceFlags(cmd, version, false)
	cmd.Flags().Lookup("namespace").
		Usage = "namespace of that pod: use that of rbd-mirror, because namespaces can have different global egress IPs"
	cmd.Flags().BoolVar(&flags.inCluster, "in-cluster", false,
		"probe from a pod in the cluster, and remove it; needs the right to create, get and delete pods and to get "+
			"pods/log")
	cmd.Flags().StringVar(&flags.image, "image", "",
		"image of that pod; by default that of the rook-clusterset in the cluster, else that of this release")
	cmd.Flags().DurationVar(&flags.podTimeout, "pod-timeout", probePodTimeout,
		"time limit for that pod, with the time to pull its image")
	return cmd
}

// addresses returns the texts for probe.ParseTarget from the source that the user chose.
func (f probeFlags) addresses(in io.Reader, addresses []string) ([]string, error) {
	if f.tokenFile == "" && f.statusFile == "" && len(addresses) > 0 {
		return addresses, nil
	}
	if hasOneFile := (f.tokenFile != "") != (f.statusFile != ""); !hasOneFile || len(addresses) > 0 {
		return nil, errors.New("give one of --token-file, --status and addresses")
	}
	file, read := f.tokenFile, probe.TargetsOfToken
	if f.statusFile != "" {
		file, read = f.statusFile, probe.TargetsOfStatus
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

func printProbe(w io.Writer, findings []probe.Finding, output *outputFlags) error {
	table := newTable(5, "Daemon", "Address", "Advertises", "Sees us as", "Verdict", "Protocol", "Answers")
	var problems []finding
	for _, f := range findings {
		table.Rows = append(table.Rows, newRow("v1 Daemon", "", f.Address,
			f.Daemon, f.Address, f.Advertised, f.SeenAs, string(f.Verdict), f.Protocol, f.Entity))
		if f.Level != probe.LevelOK {
			problems = append(problems, finding{
				kind: string(f.Verdict), name: f.Daemon + " " + f.Address,
				text: fmt.Sprintf("(%s): %s; %s", f.Level, f.Description, f.Do),
			})
		}
	}
	if more, err := output.print(w, append([]probe.Finding{}, findings...), table, false); !more {
		return err
	}
	printFindings(w, problems)
	return nil
}

func probeVerdict(findings []probe.Finding) error {
	count := map[probe.Level]int{}
	for _, f := range findings {
		count[f.Level]++
	}
	if faults := count[probe.LevelFault]; faults > 0 {
		return unhealthyError{fmt.Errorf("%d of %d connections failed", faults, len(findings))}
	}
	if unknown := count[probe.LevelUnknown]; unknown > 0 {
		return fmt.Errorf("the result of %d of %d connections is unknown", unknown, len(findings))
	}
	return nil
}
