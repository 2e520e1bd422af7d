package connect

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// closeWayBack revokes the key that the peer of the pools has for the cluster of this context.
func (o connectOptions) closeWayBack(cmd *cobra.Command, name string) error {
	s, err := o.open(cmd.Context(), name, name, o.namespace)
	if err != nil {
		return err
	}
	closure, err := peering.PlanClosure(cmd.Context(), s.Site, o.pools)
	if err != nil {
		return err
	}
	out := cmd.OutOrStdout()
	printClosure(cmd, name, closure, o.dryRun)
	if o.dryRun {
		return nil
	}
	if len(closure.Changes()) > 0 {
		if err := output.Confirm(cmd, out, "Close the way back from "+name+"?", o.yes); err != nil {
			return err
		}
	}
	sessions, err := closure.Apply(cmd.Context(), waitUntilReady(cmd, o.timeout))
	if err != nil {
		return err
	}
	output.PrintText(out, "", fmt.Sprintf("The way back is closed: the peer no longer has a key that can write to "+
		"%s in %s. Open sessions that were ended: %d.", strings.Join(o.pools, ", "), name, sessions))
	if len(closure.StillOpen) > 0 {
		output.Warn(cmd.ErrOrStderr(), advice.Warning{
			Subject: name, Text: "a peer can still write to these pools: " + strings.Join(closure.StillOpen, ", "),
		})
	}
	output.PrintText(out, "", "Ceph can't recall the tickets that it has already issued. They are valid for up to two "+
		"hours by default, and a connection that was opened with one lasts until its OSD restarts. If the other "+
		"cluster is in an intruder's hands, also block its traffic ("+advice.Docs+
		"use/recovery-points.md#after-an-attack).")
	output.PrintText(out, "", "If you still trust the other cluster, run connect with both contexts, which removes "+
		"the revoked token there. Until then, Rook reports its pool as failed, although mirroring goes on.")
	return nil
}

func printClosure(cmd *cobra.Command, name string, closure peering.Closure, isDryRun bool) {
	out, willOrWould := cmd.OutOrStdout(), "will"
	if isDryRun {
		willOrWould = "would"
	}
	for _, change := range closure.Changes() {
		output.PrintText(out, "", fmt.Sprintf("%s: %s %s", name, willOrWould, change))
	}
	if len(closure.Changes()) == 0 {
		output.PrintText(out, "", name+": the peer has no key that can write to this cluster")
	}
	if err := closure.StrandedErr; err != nil {
		output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: "The list of volumes may be incomplete: " + err.Error()})
	}
	if len(closure.Stranded) == 0 {
		output.PrintText(out, "", "No volume of these pools was found to be primary in "+name+".")
		return
	}
	output.PrintText(out, "", fmt.Sprintf("These volumes are primary in %s, so they aren't mirrored while the way "+
		"back is closed:", name))
	for _, claim := range closure.Stranded {
		output.PrintText(out, "  ", claim)
	}
}
