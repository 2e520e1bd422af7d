package plugin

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
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/rook-clusterset/rook-clusterset/internal/cmdline"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

type checkOptions struct {
	cluster   *clusterFlags
	output    *outputFlags
	dnsServer string
	before    bool
	uninstall bool
	provider  string
	wait      time.Duration
}

// checkInterval is the time between two runs with --wait.
const checkInterval = 2 * time.Second

func checkCommand(version string) *cobra.Command {
	var o checkOptions
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check the requirements of rook-clusterset",
		Long: "check verifies what rook-clusterset needs: the installed kinds, the clusterset, rights, the webhook, " +
			"the leader, and the sources of global IPs. The last check is the diagnosis that status shows in detail. " +
			"It writes only dry runs and access reviews.\nThe exit code is 0 if all checks succeed, 1 after a " +
			"failure or warning, 2 if a result is unknown, and 3 while something is in progress, such as a migration.",
		Example: "  " + called + " check --pre                    # before the installation\n" +
			"  " + called + " check -n rook-ceph --wait 1m   # after it\n" +
			"  " + called + " check --uninstall              # what still needs it",
		Args: cmdline.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return runCheck(cmd, version, o)
		},
	}
	o.cluster = newNamespaceFlags(cmd, version, true)
	cmd.Flags().Lookup("namespace").Usage = "only this namespace; by default all, because the cluster is checked"
	o.output = newOutputFlags(cmd, "")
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

func runCheck(cmd *cobra.Command, version string, o checkOptions) error {
	providers := manager.NewResolver(manager.Providers(), manager.DefaultSettings(), resolver.Clients{}).Names()
	if o.provider != "" && !slices.Contains(providers, o.provider) {
		return fmt.Errorf("--provider is %q: give %s", o.provider, strings.Join(providers, " or "))
	}

	if o.provider != "" && !o.before {
		return errors.New("--provider needs --pre: after the installation, the namespaces select their providers")
	}
	o.cluster.allNamespaces = o.cluster.allNamespaces || o.cluster.Overrides.Context.Namespace == ""
	c, err := o.cluster.connect(cmd.Context(), version, o.dnsServer)
	if err != nil {
		return err
	}
	run, err := o.checks(cmd.Context(), c)
	if err != nil {
		return err
	}
	env := c.checkEnv()
	env.ReachesDNS = env.ReachesDNS || o.dnsServer != ""
	env.Before = o.before
	env.Provider = o.provider
	var report check.Report
	waitFor(cmd, o.wait, func(ctx context.Context) error {
		env.Now = time.Now()
		report = run(ctx, &env)
		for _, r := range report {
			if r.Verdict != outcome.OK {
				return errors.New(r.Check + ": " + r.Found)
			}
		}
		return nil
	})
	if o.output.forPeople() {
		printReport(cmd.OutOrStdout(), report, o.output)
		return checkVerdict(report)
	}
	names := &metav1.Table{}
	for _, r := range report {
		names.Rows = append(names.Rows, newRow(probe.StatusVersion+" Check", "", r.Check))
	}
	if _, err := o.output.print(cmd.OutOrStdout(), report, names, false); err != nil {
		return err
	}
	return checkVerdict(report)
}

// checks returns the function that runs the selected checks, or why they do not apply to the cluster.
func (o checkOptions) checks(
	ctx context.Context, c connection,
) (func(context.Context, *check.Env) check.Report, error) {
	if o.before {
		return check.Run, nil
	}
	if !o.uninstall {
		return check.Run, requireInstall(ctx, c)
	}
	if c.namespace != "" {
		if err := requireNamespace(ctx, c, c.namespace); err != nil {
			return nil, err
		}
	}
	options, err := c.installation(ctx)
	return func(ctx context.Context, e *check.Env) check.Report { return check.Uninstall(ctx, e, options) }, err
}

// waitFor tries until nothing is missing, and at least once. It prints what it waits for.
func waitFor(cmd *cobra.Command, timeout time.Duration, try func(context.Context) (missing error)) {
	deadline, printed := time.Now().Add(timeout), ""
	_ = wait.PollUntilContextCancel(cmd.Context(), checkInterval, true, func(ctx context.Context) (bool, error) {
		missing := try(ctx)
		isOver := missing == nil || !time.Now().Before(deadline)
		if !isOver && missing.Error() != printed {
			printError(cmd.ErrOrStderr(), "waiting: ", missing)
			printed = missing.Error()
		}
		return isOver, nil
	})
}

func (c connection) checkEnv() check.Env {
	// The kubelet sets this variable in each pod.
	_, inPod := os.LookupEnv("KUBERNETES_SERVICE_HOST")
	return check.Env{
		Client:           c,
		Installed:        c.installed,
		View:             c.view,
		Resolver:         c.resolver,
		Version:          c.kubernetes,
		Namespace:        c.namespace,
		ManagerNamespace: c.managerNamespace,
		Settings:         c.settings,
		SettingsErr:      c.settingsErr,
		ReachesDNS:       inPod,
		Now:              time.Now(),
		Diagnose: func(ctx context.Context) ([]health.Diagnosis, error) {
			all, err := c.examineAll(ctx, c.namespace)
			return diagnosesOf(all), err
		},
	}
}

var marks = map[outcome.Verdict]string{
	outcome.OK: "✓", outcome.Warning: "!", outcome.Failure: "✗", outcome.Unknown: "?",
	outcome.Pending: "…",
}

// printReport prints a line for each check and, without --no-headers, what to do about those that did not succeed or
// have a recommendation.
func printReport(w io.Writer, report check.Report, output *outputFlags) {
	var help []finding
	for _, r := range report {
		mark := fmt.Sprintf("%-9s", r.Verdict)
		if t, ok := w.(terminal); ok && t.colours {
			mark = marks[r.Verdict] + " "
		}
		printText(w, mark, r.Check+": "+r.Found)
		if r.Verdict != outcome.OK || r.Do != "" {
			help = append(help, finding{kind: r.Do, name: r.Check + ":", text: cmp.Or(r.Do, "See the page below.")})
		}
	}
	if len(help) > 0 && !output.noHeaders {
		fmt.Fprintln(w)
		printFindings(w, help)
		page, _, _ := strings.Cut(report[0].Link, "#")
		fmt.Fprintln(w, cmp.Or(page, check.Page))
	}
}

func checkVerdict(report check.Report) error {
	count := map[outcome.Verdict]int{}
	for _, r := range report {
		count[r.Verdict]++
	}
	if problems := count[outcome.Failure] + count[outcome.Warning]; problems > 0 {
		return unhealthyError{
			fmt.Errorf("%d of %d checks found a problem. Solve the first one first", problems, len(report)),
		}
	}
	if unknown := count[outcome.Unknown]; unknown > 0 {
		return fmt.Errorf("the result of %d of %d checks is unknown", unknown, len(report))
	}
	if i := slices.IndexFunc(report, func(r check.Result) bool { return r.Verdict == outcome.Pending }); i >= 0 {
		return inProgressError{errors.New(report[i].Found)}
	}
	return nil
}
