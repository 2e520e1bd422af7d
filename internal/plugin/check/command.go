package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/cmdline"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

type options struct {
	cluster   *cluster.Flags
	output    *output.Flags
	dnsServer string
	before    bool
	uninstall bool
	provider  string
	wait      time.Duration
}

// Command returns the command check.
func Command(version string) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check the requirements of rook-clusterset",
		Long: "check verifies what rook-clusterset needs: the installed kinds, the clusterset, rights, the webhook, " +
			"the leader, and the sources of global IPs. The last check is the diagnosis that status shows in detail. " +
			"It writes only dry runs and access reviews.\nThe exit code is 0 if all checks succeed, 1 after a " +
			"failure or warning, 2 if a result is unknown, and 3 while something is in progress, such as a migration.",
		Example: "  " + output.Program + " check --pre                    # before the installation\n" +
			"  " + output.Program + " check -n rook-ceph --wait 1m   # after it\n" +
			"  " + output.Program + " check --uninstall              # what still needs it",
		Args: cmdline.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return runCommand(cmd, version, o)
		},
	}
	o.cluster = cluster.AddFlags(cmd, true)
	cmd.Flags().Lookup("namespace").Usage = "only this namespace; by default all, because the cluster is checked"
	o.output = output.AddFlags(cmd, "")
	cmd.Flags().BoolVar(&o.before, "pre", false, "only check what must exist before the installation")
	cmd.Flags().StringVar(&o.provider, "provider", "",
		"with --pre, the provider that you will use: mcs or loadbalancer; by default the namespaces decide")
	cmd.Flags().BoolVar(&o.uninstall, "uninstall", false,
		"only list what still needs rook-clusterset; after the uninstallation, print the commands that clean up")
	cmd.MarkFlagsMutuallyExclusive("pre", "uninstall")
	cmd.Flags().DurationVar(&o.wait, "wait", 0, "how long to repeat the checks until all succeed")
	cmd.Flags().StringVar(&o.dnsServer, "dns-server", "",
		"DNS server (host or host:port) for clusterset.local; by default the manager's, and in a pod those of "+
			"/etc/resolv.conf")
	return cmd
}

func runCommand(cmd *cobra.Command, version string, o options) error {
	providers := manager.NewResolver(manager.Providers(), manager.DefaultSettings(), resolver.Clients{}).Names()
	if o.provider != "" && !slices.Contains(providers, o.provider) {
		return fmt.Errorf("--provider is %q: give %s", o.provider, strings.Join(providers, " or "))
	}

	if o.provider != "" && !o.before {
		return errors.New("--provider needs --pre: after the installation, the namespaces select their providers")
	}
	o.cluster.AllNamespaces = o.cluster.AllNamespaces || o.cluster.Overrides.Context.Namespace == ""
	c, err := o.cluster.Connect(cmd.Context(), version, o.dnsServer)
	if err != nil {
		return err
	}
	run, err := o.checks(cmd.Context(), c)
	if err != nil {
		return err
	}
	env := NewEnv(c)
	env.ReachesDNS = env.ReachesDNS || o.dnsServer != ""
	env.Before = o.before
	env.Provider = o.provider
	var report Report
	output.WaitFor(cmd, o.wait, func(ctx context.Context) error {
		env.Now = time.Now()
		report = run(ctx, &env)
		for _, r := range report {
			if r.Verdict != outcome.OK {
				return errors.New(r.Check + ": " + r.Found)
			}
		}
		return nil
	})
	if o.output.ForPeople() {
		PrintReport(cmd.OutOrStdout(), report, o.output)
		return Verdict(report)
	}
	names := &metav1.Table{}
	for _, r := range report {
		names.Rows = append(names.Rows, output.NewRow(probe.StatusVersion+" Check", "", r.Check))
	}
	if _, err := o.output.Print(cmd.OutOrStdout(), report, names, false); err != nil {
		return err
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
		ReachesDNS:       inPod,
		Now:              time.Now(),
		Diagnose: func(ctx context.Context) ([]health.Diagnosis, error) {
			all, err := c.ExamineAll(ctx, c.Namespace)
			return cluster.DiagnosesOf(all), err
		},
	}
}

var marks = map[outcome.Verdict]string{
	outcome.OK: "✓", outcome.Warning: "!", outcome.Failure: "✗", outcome.Unknown: "?",
	outcome.Pending: "…",
}

// PrintReport prints a line for each check and, without --no-headers, what to do about those that did not succeed or
// have a recommendation.
func PrintReport(w io.Writer, report Report, outputFlags *output.Flags) {
	var help []output.Finding
	for _, r := range report {
		mark := fmt.Sprintf("%-9s", r.Verdict)
		if t, ok := w.(output.Terminal); ok && t.Colours {
			mark = marks[r.Verdict] + " "
		}
		output.PrintText(w, mark, r.Check+": "+r.Found)
		if r.Verdict != outcome.OK || r.Do != "" {
			help = append(help, output.Finding{
				Kind: r.Do, Name: r.Check + ":", Text: cmp.Or(r.Do, "See the page below."),
			})
		}
	}
	if len(help) > 0 && !outputFlags.NoHeaders {
		fmt.Fprintln(w)
		output.PrintFindings(w, help)
		page, _, _ := strings.Cut(report[0].Link, "#")
		fmt.Fprintln(w, cmp.Or(page, Page))
	}
}

// Verdict returns the error that gives a command the exit code of the report, or nil if all checks succeeded.
func Verdict(report Report) error {
	count := map[outcome.Verdict]int{}
	for _, r := range report {
		count[r.Verdict]++
	}
	if problems := count[outcome.Failure] + count[outcome.Warning]; problems > 0 {
		return output.Unhealthy(
			fmt.Errorf("%d of %d checks found a problem. Solve the first one first", problems, len(report)))
	}
	if unknown := count[outcome.Unknown]; unknown > 0 {
		return fmt.Errorf("the result of %d of %d checks is unknown", unknown, len(report))
	}
	if i := slices.IndexFunc(report, func(r Result) bool { return r.Verdict == outcome.Pending }); i >= 0 {
		return output.InProgress(errors.New(report[i].Found))
	}
	return nil
}
