package check

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/kube/cmdline"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

type options struct {
	cluster   *cluster.Flags
	output    *output.Flags
	dnsServer string
	before    bool
	uninstall bool
	strict    bool
	provider  string
	wait      time.Duration
}

// Command returns the command check.
func Command(version string) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check the prerequisites and the installation of rook-clusterset",
		Long: "Check that the cluster meets the prerequisites, that rook-clusterset is installed correctly, and that " +
			"the enabled namespaces are healthy. The results are grouped by verdict, and each problem comes with " +
			"advice on how to fix it. The command doesn't change anything: it only reads objects, and sends dry runs " +
			"and access reviews.\n\n" +
			"If the volume agent is installed, the command also checks its pod, its keys and its pools. This works " +
			"even if the agent is the only part of rook-clusterset that you have installed.\n\n" +
			"The exit code is 0 if all checks pass or only report warnings, 1 if a check failed, 2 if a result is " +
			"unknown, and 3 while something is still in progress, such as a migration. With --strict or --uninstall, " +
			"a warning counts as a failure.",
		Example: "  # Check the requirements before you install.\n" +
			"  " + output.Program + " check --pre\n" +
			"  # Check the installation, and retry for up to a minute.\n" +
			"  " + output.Program + " check -n rook-ceph --wait 1m\n" +
			"  # Also fail on warnings.\n" +
			"  " + output.Program + " check --strict\n" +
			"  # Check whether it is safe to uninstall.\n" +
			"  " + output.Program + " check --uninstall",
		Args: cmdline.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return runCommand(cmd, version, o)
		},
	}
	o.cluster = cluster.AddFlags(cmd, true)
	cmd.Flags().Lookup("namespace").Usage = "check only this namespace, instead of all enabled ones"
	o.output = output.AddFlags(cmd, "")
	cmd.Flags().BoolVar(&o.before, "pre", false, "check only the prerequisites, before rook-clusterset is installed")
	cmd.Flags().BoolVar(&o.strict, "strict", false, "treat warnings as failures")
	cmd.Flags().StringVar(&o.provider, "provider", "",
		"with --pre, the provider that you plan to use: mcs (Submariner) or range")
	output.CompleteFlag(cmd, "provider", providerNames)
	cmd.Flags().BoolVar(&o.uninstall, "uninstall", false,
		"list what still depends on rook-clusterset, or what is left to clean up after you have uninstalled it")
	cmd.MarkFlagsMutuallyExclusive("pre", "uninstall")
	cmd.Flags().DurationVar(&o.wait, "wait", 0, "how long to keep repeating the checks until they pass")
	cmd.Flags().StringVar(&o.dnsServer, "dns-server", "",
		"DNS server for clusterset.local, as host or host:port (default: the one that rook-clusterset uses or, in a "+
			"pod, the servers in /etc/resolv.conf)")
	return cmd
}

func providerNames() []string {
	return manager.NewResolver(manager.Providers(), manager.DefaultSettings(), resolver.Clients{}).Names()
}

func runCommand(cmd *cobra.Command, version string, o options) error {
	providers := providerNames()
	if o.provider != "" && !slices.Contains(providers, o.provider) {
		return fmt.Errorf("--provider must be %s, not %q", strings.Join(providers, " or "), o.provider)
	}

	if o.provider != "" && !o.before {
		return errors.New("--provider needs --pre, because after the installation each namespace selects its provider")
	}
	o.cluster.AllNamespaces = o.cluster.AllNamespaces || o.cluster.Overrides.Context.Namespace == ""
	c, err := o.cluster.Connect(cmd.Context(), version, o.dnsServer)
	if err != nil {
		return err
	}
	c.AdaptAdvice(cmd)
	run, err := o.checks(cmd.Context(), c)
	if err != nil {
		return err
	}
	env := NewEnv(c)
	env.ReachesDNS = env.ReachesDNS || o.dnsServer != ""
	env.Before = o.before
	env.Provider = o.provider
	var report Report
	output.WaitFor(cmd.Context(), cmd.ErrOrStderr(), o.wait, func(ctx context.Context) error {
		env.Now = time.Now()
		report = run(ctx, &env)
		for _, r := range report {
			if o.verdict(Report{r}) != nil {
				return errors.New(r.Check + ": " + r.Found)
			}
		}
		return nil
	})
	if o.output.ForPeople() {
		PrintReport(cmd.OutOrStdout(), report, o.output)
		return o.verdict(report)
	}
	names := &metav1.Table{}
	for _, r := range report {
		names.Rows = append(names.Rows, output.NewRow(output.APIVersion+" Check", "", r.Check))
	}
	if _, err := o.output.Print(cmd.OutOrStdout(), output.NewList("CheckList", report), names,
		false); err != nil {
		return err
	}
	return o.verdict(report)
}

// verdict returns the error for the exit code. The warnings of --uninstall count, because they name daemons that still
// need rook-clusterset, and a script must not go on to uninstall it.
func (o options) verdict(report Report) error {
	if o.strict || o.uninstall {
		return StrictVerdict(report)
	}
	return Verdict(report)
}

// checks returns the function that runs the selected checks, or why they do not apply to the cluster.
func (o options) checks(
	ctx context.Context, c cluster.Connection,
) (func(context.Context, *Env) Report, error) {
	if o.before {
		return Run, nil
	}
	if !o.uninstall {
		if hasOnlyAgent(ctx, c) {
			return runWithoutManager, nil
		}
		return Run, cluster.RequireInstall(ctx, c)
	}
	if c.Namespace != "" {
		if err := cluster.RequireNamespace(ctx, c, c.Namespace); err != nil {
			return nil, err
		}
	}
	installation, err := c.ReadInstallation(ctx)
	return func(ctx context.Context, e *Env) Report { return Uninstall(ctx, e, installation) }, err
}

// hasOnlyAgent returns whether the cluster is known to have the volume agent, and nothing of the manager.
func hasOnlyAgent(ctx context.Context, c cluster.Connection) bool {
	state, err := c.ReadInstallation(ctx)
	if err != nil {
		return false
	}
	if !state.IsUninstalled || state.HasWebhooks {
		return false
	}
	env := NewEnv(c)
	agents, err := env.agents(ctx, c.Namespace)
	return err == nil && len(agents) > 0
}

// NewEnv returns the environment in which the checks examine the cluster of the connection.
func NewEnv(c cluster.Connection) Env {
	// The kubelet sets this variable in each pod.
	_, inPod := os.LookupEnv("KUBERNETES_SERVICE_HOST")
	return Env{
		Client:           c,
		Installed:        c.Installed,
		View:             c.View,
		Resolver:         c.Resolver,
		Version:          c.Kubernetes,
		Namespace:        c.Namespace,
		ManagerNamespace: c.ManagerNamespace,
		Settings:         c.Settings,
		SettingsErr:      c.SettingsErr,
		Installer:        c.Installer(),
		Versions:         c.Versions(),
		ReachesDNS:       inPod,
		Now:              time.Now(),
		Diagnose: func(ctx context.Context) ([]health.Diagnosis, error) {
			all, err := c.ExamineAll(ctx, c.Namespace)
			return cluster.DiagnosesOf(all), err
		},
	}
}
