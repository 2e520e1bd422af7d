package peering

import (
	"context"
	"fmt"
	"slices"
)

// When a gateway between the sites fails over, open connections can be dropped without a reset. rbd-mirror then waits
// for the peer's OSDs until this option ends the connection, which takes 15 minutes by default. rbd-mirror reads the
// option from the cluster that it connects to, and only applies a new value to new connections.
const (
	idleTimeoutOption  = "ms_connection_idle_timeout"
	idleTimeoutSeconds = "30"
)

// configEntry is an entry in the output of ceph config dump.
type configEntry struct {
	Section string `json:"section"`
	Name    string `json:"name"`
}

// hasIdleTimeout returns whether the configuration database sets the timeout in a section that applies to the user.
func hasIdleTimeout(entries []configEntry, user string) bool {
	return slices.ContainsFunc(entries, func(e configEntry) bool {
		return e.Name == idleTimeoutOption && slices.Contains([]string{user, "client", "global"}, e.Section)
	})
}

// planIdleTimeout plans to set the idle timeout in the issuer's Ceph cluster, unless an admin has already chosen one.
func (l *Link) planIdleTimeout(ctx context.Context) error {
	var entries []configEntry
	if err := l.issued.Issuer.Toolbox.decode(ctx, &entries, "ceph", "config", "dump", "--format=json"); err != nil {
		return fmt.Errorf("read %s in %s: %w", idleTimeoutOption, l.issued.Issuer.Name, err)
	}
	l.plan.setIdleTimeout = !hasIdleTimeout(entries, l.issued.Token.user())
	return nil
}

func (l *Link) idleTimeoutChange() string {
	return fmt.Sprintf("set %s for %s in %s, so that rbd-mirror drops a dead connection after %s seconds. "+
		"Connections that are already open keep the old timeout",
		idleTimeoutOption, l.issued.Token.user(), l.issued.Issuer.Name, idleTimeoutSeconds)
}

// setIdleTimeouts sets the planned idle timeouts. It has to run before any cluster gets a token, so that the timeout
// also applies to the first connections.
func setIdleTimeouts(ctx context.Context, links []*Link) error {
	for _, l := range links {
		if !l.plan.setIdleTimeout {
			continue
		}
		_, err := l.issued.Issuer.Toolbox(ctx, nil, "ceph", "config", "set", l.issued.Token.user(),
			idleTimeoutOption, idleTimeoutSeconds)
		if err != nil {
			return fmt.Errorf("set %s in %s: %w", idleTimeoutOption, l.issued.Issuer.Name, err)
		}
	}
	return nil
}
