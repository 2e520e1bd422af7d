// Package gather has the gather command, which collects objects, logs and the results of other commands in an archive
// for a bug report. Secrets don't belong in that archive, so this package never reads them.
package gather

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/status"
)

// maxLog limits the log of a pod.
const maxLog = 16 << 20

// Command returns the command gather.
func Command(version string) *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use:   "gather",
		Short: "Collect diagnostic information for a bug report",
		Long: "Collect diagnostic information into a zip archive that you can attach to a bug report.\n" +
			"The archive contains the output of status and check, the CephCluster, the Deployments and Services of " +
			"its daemons, the mon endpoints, events, the objects that provide the global IPs, and rook-clusterset's " +
			"webhook configuration and logs. The command never reads Secrets, and leaves out objects from unrelated " +
			"namespaces. It also leaves out the values that can hold a password, such as those of cephConfig, " +
			"environment variables and other programs' annotations.\n" +
			"If the volume agent is installed, the archive also has its Deployment, pod, logs and CephClients, and " +
			"its events about PVCs. These logs and events name PVCs in other namespaces.\n" +
			"Anything that can't be read is listed in errors.json in the archive. The command fails if the namespace " +
			"doesn't exist or if nothing in it can be read.",
		Example: "  " + output.Program + " gather -n rook-ceph",
	}
	cmd.Flags().StringVarP(&file, "filename", "f", "", "name of the archive to create (default: "+
		"rook-clusterset-TIME.zip)")
	return cluster.RunConnected(cmd, version, true, func(cmd *cobra.Command, c cluster.Connection) error {
		file = cmp.Or(file, time.Now().Format("rook-clusterset-20060102-150405.zip"))
		if err := gatherInto(cmd.Context(), c, version, file); err != nil {
			return cluster.WithRightsAdvice(err)
		}
		fmt.Fprintln(cmd.OutOrStdout(), file)
		return nil
	})
}

// gatherInto writes the archive into a new file. After an error, it leaves none.
func gatherInto(ctx context.Context, c cluster.Connection, version, file string) error {
	if c.Namespace != "" {
		if err := cluster.RequireNamespace(ctx, c, c.Namespace); err != nil {
			return err
		}
	}
	out, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("create the archive: %w", err)
	}
	if err := errors.Join(writeArchive(ctx, c, version, out), out.Close()); err != nil {
		return errors.Join(err, os.Remove(file))
	}
	return nil
}

// archive is the archive that gather writes.
type archive struct {
	zip *zip.Writer
	// unreadable has what could not be read, and failed the errors of writing.
	unreadable []string
	failed     error
}

// add adds a file, or notes why its content could not be read.
func (a *archive) add(name string, text []byte, err error) {
	if err != nil {
		a.unreadable = append(a.unreadable, name+": "+err.Error())
		return
	}
	file, err := a.zip.Create("rook-clusterset/" + name)
	if err == nil {
		_, err = file.Write(text)
	}
	a.failed = errors.Join(a.failed, err)
}

func (a *archive) addObject(name string, object any, err error) {
	text, encoding := withoutPasswords(object)
	a.add(name+".json", text, errors.Join(err, encoding))
}

// withoutPasswords returns the JSON of an object for the archive.
func withoutPasswords(object any) ([]byte, error) {
	text, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	var decoded any
	if err := json.Unmarshal(text, &decoded); err != nil {
		return nil, err
	}
	return json.MarshalIndent(redact("", decoded), "", "  ")
}

// writeArchive writes the archive. An error means that the archive is of no use.
func writeArchive(ctx context.Context, c cluster.Connection, version string, w io.Writer) error {
	a := &archive{zip: zip.NewWriter(w), unreadable: []string{}}
	if err := gatherObjects(ctx, c, a); err != nil && ctx.Err() == nil {
		return err
	}
	pods, err := c.ManagerPods(ctx)
	if err != nil {
		a.add("logs", nil, err)
	}
	gatherLogs(ctx, c, a, pods)
	gatherAgents(ctx, c, a)
	_, images := cluster.RunningVersion(pods)
	a.addObject("version", map[string]any{"client": version, "images": images, "kubernetes": c.Kubernetes}, nil)
	a.addObject("settings", c.Settings, c.SettingsErr)
	form, err := status.Read(ctx, c)
	a.addObject("status", form, err)
	env := check.NewEnv(c)
	env.SkipsSecrets = true
	a.addObject("check", output.NewList("CheckList", check.Run(ctx, &env)), nil)
	a.addObject("errors", a.unreadable, nil)
	if ctx.Err() != nil {
		return errors.New("gather was interrupted")
	}
	return errors.Join(a.failed, a.zip.Close())
}
