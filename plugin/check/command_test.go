package check

import (
	"bytes"
	"context"
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestReportContainsTheRemedy(t *testing.T) {
	report := Report{
		{Check: "kinds", Verdict: outcome.OK, Found: "all are installed"},
		{
			Check: "leader", Verdict: outcome.Unknown, Found: "forbidden:\nok  leader",
			Link: "https://page#leader",
		},
	}
	require.NoError(t, Verdict(report[:1]))
	require.Equal(t, output.ExitUnknown, output.ExitCode(Verdict(report)))
	report = append(report, Result{
		Check: "rights", Verdict: outcome.Warning, Found: "one is missing", Do: advice.Say("Add it."),
		Link: "https://page#rights",
	})
	var out bytes.Buffer
	PrintReport(&out, report, plugintest.OutputFlags(""))
	require.Equal(t, `OK (1)
ok       kinds: all are installed

Warnings (1)
warning  rights: one is missing
         → Add it.

Unknown (1)
unknown  leader: forbidden: ok leader

Each check is explained here:
`+Page+"\n", out.String())
}

func TestExitCode(t *testing.T) {
	const ok, warning, failure = outcome.OK, outcome.Warning, outcome.Failure
	for name, c := range map[string]struct {
		options  options
		verdicts []outcome.Verdict
		want     int
	}{
		"a warning passes":          {options{}, []outcome.Verdict{ok, warning}, 0},
		"--strict fails on it":      {options{strict: true}, []outcome.Verdict{ok, warning}, 1},
		"--uninstall fails on it":   {options{uninstall: true}, []outcome.Verdict{warning}, 1},
		"--strict without warnings": {options{strict: true}, []outcome.Verdict{ok}, 0},
		"a failure":                 {options{}, []outcome.Verdict{outcome.Unknown, warning, failure}, 1},
		"an unknown result":         {options{}, []outcome.Verdict{warning, outcome.Unknown}, 2},
		"a migration":               {options{}, []outcome.Verdict{warning, outcome.Pending}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			var report Report
			for _, verdict := range c.verdicts {
				report = append(report, Result{Verdict: verdict})
			}
			code := 0
			if err := c.options.verdict(report); err != nil {
				code = output.ExitCode(err)
			}
			require.Equal(t, c.want, code)
		})
	}
}

func TestCheckOutput(t *testing.T) {
	const reinstall = "Apply your installation again."
	report := Report{
		{Check: "kubernetes", Verdict: outcome.OK, Found: "Kubernetes v1.37.2"},
		{
			Check:   "rights",
			Verdict: outcome.Failure,
			Found: "rook-clusterset lacks 2 of its 61 rights: list servicecidrs.networking.k8s.io, update " +
				"deployments.apps", Do: advice.Say(reinstall),
		},
		{
			Check:   "webhook-configuration",
			Verdict: outcome.Warning, Found: "no webhook calls /mutate-deployment", Do: advice.Say(reinstall),
		},
		{
			Check:   "leader",
			Verdict: outcome.Unknown, Found: "read Lease rook-clusterset-exporter: forbidden",
		},
	}
	plugintest.CompareText(t, "check", func(w io.Writer) error {
		PrintReport(w, report, plugintest.OutputFlags(""))
		return nil
	})

	var out bytes.Buffer
	PrintReport(output.Terminal{Writer: &out, Width: output.MaxWidth, Colours: true}, report[:1],
		plugintest.OutputFlags(""))
	require.Equal(t, "OK (1)\n\x1b[32m✓\x1b[0m kubernetes: Kubernetes v1.37.2\n", out.String())
}

func TestCheckInAPodReachesTheClustersetDNS(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "10.96.0.1")
	c := cluster.NewConnection(t.Context(), plugintest.Mon{}.Stored(t), "")
	require.True(t, NewEnv(c).ReachesDNS, "for check and gather")
}

func TestCheckBlamesNoObjectForAFailedRequest(t *testing.T) {
	for _, failure := range []error{
		context.DeadlineExceeded, apierrors.NewTooManyRequests("busy", 1), apierrors.NewServiceUnavailable("no etcd"),
	} {
		failing := interceptor.NewClient(plugintest.Mon{}.Stored(t), interceptor.Funcs{
			List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
				if l.GetObjectKind().GroupVersionKind().Kind == "ClusterList" {
					return failure
				}
				return c.List(ctx, l, opts...)
			},
		})
		env := NewEnv(cluster.NewConnection(t.Context(), failing, ""))
		env.Version, env.Before = &version.Info{}, true
		report := Run(t.Context(), &env)
		result := report[slices.IndexFunc(report, func(r Result) bool { return r.Check == "clusterset" })]
		require.Equal(t, outcome.Unknown, result.Verdict, result)
		require.Empty(t, result.Do.Words)
	}
}
