package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// Each case has the protected volumes a and b.
func TestEachVolumeHasAResult(t *testing.T) {
	const podWithB = `{apiVersion: v1, kind: Pod, metadata: {name: app, namespace: shop},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: b}}]}}`
	both := func(outcome string) map[string]string { return map[string]string{"a": outcome, "b": outcome} }
	for name, c := range map[string]struct {
		prepare  func(*drtest.Command)
		command  drtest.Action
		want     map[string]string
		exitCode int
	}{
		"protect":            {command: drtest.RunProtect, want: both("succeeded at write the objects")},
		"a planned failover": {command: drtest.ToWest, want: both("succeeded at schedule snapshots")},
		"a forced failover":  {command: drtest.ForceWest, want: both("succeeded at schedule snapshots")},
		"unprotect":          {command: drtest.RunUnprotect, want: both("succeeded at unmark the PV")},
		"a dry run": {
			prepare: func(c *drtest.Command) { c.DryRun = true }, command: drtest.ForceWest,
			want: both("planned at schedule snapshots"),
		},
		"a resync of one split volume": {
			prepare: func(c *drtest.Command) { c.World.Command("a").Must(drtest.ForceWest) },
			command: drtest.DiscardEast,
			want:    map[string]string{"a": "succeeded at clear the records", "b": "skipped at choose the volumes"},
		},
		"a failover leaves an unprotected PVC behind": {
			prepare: func(c *drtest.Command) { c.WithVolumes("new") }, command: drtest.ToWest,
			want: labels.Merge(both("succeeded at schedule snapshots"), map[string]string{"new": "skipped at find"}),
		},
		"the user says no": {
			prepare: func(c *drtest.Command) { c.Confirm = func(string) error { return drtest.ErrDeclined } },
			command: drtest.ForceWest,
			want:    both("stopped at confirm"), exitCode: output.ExitUnknown,
		},
		"a pod stops the whole planned failover": {
			prepare: func(c *drtest.Command) { c.East.Apply(podWithB) }, command: drtest.ToWest,
			want:     map[string]string{"a": "stopped at wait until unused", "b": "refused at wait until unused"},
			exitCode: output.ExitUnhealthy,
		},
		"a failed demotion keeps the others from being promoted": {
			prepare: func(c *drtest.Command) { c.FailRequests("demote " + drtest.ImageOf("b")) },
			command: drtest.ToWest,
			want:    map[string]string{"a": "stopped at demote", "b": "failed at demote"}, exitCode: output.ExitUnknown,
		},
		"a failed promotion doesn't stop the others": {
			prepare:  func(c *drtest.Command) { c.FailRequests("promote " + drtest.ImageOf("a")) },
			command:  drtest.ToWest,
			want:     map[string]string{"a": "failed at promote", "b": "succeeded at schedule snapshots"},
			exitCode: output.ExitUnknown,
		},
		"a forced failover goes on after a failure": {
			prepare:  func(c *drtest.Command) { c.FailRequests("describe pool " + drtest.ImageOf("a")) },
			command:  drtest.ForceWest,
			want:     map[string]string{"a": "failed at read", "b": "succeeded at schedule snapshots"},
			exitCode: output.ExitUnknown,
		},
		"a mistyped name stops the other volumes": {
			prepare: func(c *drtest.Command) { c.Names = []string{"a", "b", "typo"} }, command: drtest.ToWest,
			want: both("stopped at find"), exitCode: output.ExitUnhealthy,
		},
		"another client demotes an image after its forced promotion": {
			prepare: func(c *drtest.Command) {
				c.Before = func(_ *drtest.Site, text string) error {
					if text == "describe pool "+drtest.ImageOf("a") && c.West.Image("a").IsPrimary() {
						c.West.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
					}
					return nil
				}
			},
			command:  drtest.ForceWest,
			want:     map[string]string{"a": "refused at deliver", "b": "succeeded at schedule snapshots"},
			exitCode: output.ExitUnhealthy,
		},
		"unprotect keeps the policy Retain if another volume fails": {
			prepare:  func(c *drtest.Command) { c.FailRequests("disable " + drtest.ImageOf("a")) },
			command:  drtest.RunUnprotect,
			want:     map[string]string{"a": "failed at end mirroring", "b": "stopped at end mirroring"},
			exitCode: output.ExitUnknown,
		},
		"slow writes don't shorten the wait for the copy": {
			prepare: func(c *drtest.Command) {
				c.Timeout = 90 * time.Second
				c.East.Write("a", "second")
				require.NoError(c.T, c.Link.Slow(c.T.Context()))
				c.Before = func(_ *drtest.Site, text string) error {
					if strings.HasPrefix(text, "set_metadata") {
						time.Sleep(50 * time.Second)
					}
					return nil
				}
			},
			command: drtest.RunProtect, want: both("succeeded at write the objects"),
		},
		"no copy arrives in time": {
			prepare: func(c *drtest.Command) { require.NoError(c.T, c.Link.Cut(c.T.Context())) },
			command: drtest.RunProtect,
			want:    both("refused at wait for the copy"), exitCode: output.ExitUnhealthy,
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				run := w.WithProtected("a", "b").Command()
				if c.prepare != nil {
					c.prepare(run)
				}
				_ = c.command(run)
				require.Equal(t, c.want, run.Outcomes(), run.Output())
				_, _, exitCode := printed("", run.Report)
				require.Equal(t, c.exitCode, exitCode)
			})
		})
	}
}

// printed returns what a command prints at its end, including the error that the caller prints, and its exit code.
func printed(format string, report run.Report) (stdout, stderr string, exitCode int) {
	var out, errs strings.Builder
	cmd := &cobra.Command{}
	cmd.SetOut(&out)
	cmd.SetErr(&errs)
	if err := plugin.PrintReport(cmd, &output.Flags{Format: format}, report); err != nil {
		output.PrintError(&errs, "error: ", err)
		exitCode = output.ExitCode(err)
	}
	return out.String(), errs.String(), exitCode
}

func TestJSONOfAForcedFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a", "b").WithoutGroup().East.Resize("a", "1Mi", "1Mi")
		w.East.Resize("b", "1Mi", "1Mi")
		w.Command().Must(drtest.RunProtect)
		taken := rbd.ParseTime(w.East.Image("a").Newest().Timestamp).Format(time.RFC3339)
		time.Sleep(time.Minute)
		w.Disaster()
		time.Sleep(time.Minute)
		c := w.Command("a", "b", "typo")
		c.FailRequests("schedule pool add " + drtest.ImageOf("b"))
		require.Error(t, drtest.ForceWest(c))

		stdout, stderr, exitCode := printed("json", c.Report)
		values := strings.NewReplacer("TIME", taken, "IMAGE_A", drtest.ImageOf("a"), "IMAGE_B", drtest.ImageOf("b"),
			"PV_A", drtest.VolumeNamed("a").Name, "PV_B", drtest.VolumeNamed("b").Name)
		require.JSONEq(t, values.Replace(`{
  "apiVersion": "status.rook-clusterset.io/v1", "kind": "VolumeResultList",
  "items": [{
    "namespace": "shop", "claim": "a", "persistentVolume": "PV_A", "image": "pool/IMAGE_A",
    "step": "schedule snapshots", "outcome": "succeeded",
    "dataTime": {"time": "TIME"}, "message": "primary in west",
    "notes": ["west has the data as of TIME", "the copy has never been verified"]
  }, {
    "namespace": "shop", "claim": "b", "persistentVolume": "PV_B", "image": "pool/IMAGE_B",
    "step": "schedule snapshots", "outcome": "failed",
    "dataTime": {"time": "TIME"}, "message": "schedule a snapshot every 5m in west: input/output error",
    "notes": ["west has the data as of TIME", "the copy has never been verified", "primary in west"]
  }],
  "notes": ["east can't be reached: list the volumes in east: no route to host",
    "Namespace shop is ready in west: its 2 volumes can be mounted."],
  "errors": ["there is no PVC or protected volume typo in namespace shop: check the name and -n"]
}`), stdout)
		require.Equal(t, "error: b: schedule a snapshot every 5m in west: input/output error\n"+
			"error: there is no PVC or protected volume typo in namespace shop: check the name and -n\n", stderr)
		require.Equal(t, output.ExitUnhealthy, exitCode)
	})
}

func TestSlowRestoreDoesNotDelayOtherVolumes(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.HalfCopy(w.WithProtected("a", "b"))
		c, meanwhile := w.Command(), ""
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.HasPrefix(text, "restore ") {
				time.Sleep(time.Hour)
				meanwhile = c.Output()
			}
			return nil
		}
		c.Must(drtest.ForceWest)
		require.Contains(t, meanwhile, "b: primary in west")
	})
}

func TestLongFirstCopyDoesNotDelayOtherVolumes(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("large", "small").East.RBD("resize pool/%s --size=4K", drtest.ImageOf("small"))
		require.NoError(t, w.Link.Slow(t.Context()))
		c := w.Command()
		c.Timeout = 30 * time.Second
		require.Error(t, drtest.RunProtect(c))
		require.Equal(t, map[string]string{
			"large": "refused at wait for the copy", "small": "succeeded at write the objects",
		}, c.Outcomes())
	})
}

func TestUntestedReleaseOfCephIsNamed(t *testing.T) {
	version := func(number string) string { return "ceph version " + number + " (0a1b2c) name (stable)" }
	for name, c := range map[string]struct {
		versions []string
		want     string
	}{
		"tested releases":       {[]string{version("18.2.7"), version("20.2.4")}, ""},
		"a newer release":       {[]string{version("21.2.0"), version("21.2.1")}, "tested with Ceph 21"},
		"only in the toolbox":   {[]string{version("20.2.4"), version("19.2.3")}, "tested with Ceph 19"},
		"a build without a tag": {[]string{"ceph version Development"}, "west: warning: the Ceph release is unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.Model.Edit(func() { w.Model.West.Versions = c.versions })
				protectOutput := w.WithVolumes("a", "b").Command().Must(drtest.RunProtect)
				run := w.Command()
				report := run.ReadStatus(0)
				var statusOutput strings.Builder
				err := plugin.PrintStatus(&statusOutput, &output.Flags{}, "shop", report)
				require.Equal(t, name == "only in the toolbox", err != nil, "only an old toolbox is a problem: %v", err)
				for _, text := range []string{protectOutput, statusOutput.String()} {
					if c.want == "" {
						require.NotRegexp(t, "release|tested", text)
					} else {
						require.Equal(t, 1, strings.Count(text, c.want), text)
					}
				}
			})
		})
	}
}
