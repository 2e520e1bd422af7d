package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// token returns the finding that says whether a peer can use the peer token. The manager can't read Secrets, so the
// token is assumed to be stale until one of Rook's writes has shown that it is correct.
func (e *evaluation) token() Finding {
	secret := "Secret " + e.Namespace + "/" + monlist.PeerTokenName(e.Cluster.Name)
	if why := e.Cluster.Goal().ExcludesPeers; why.Code != "" {
		return e.ofCluster(why)
	}
	if mon, found := inventory.MonWithoutGlobalIP(e.Daemons); found {
		f := ofDaemon(mon, e.StateOf(mon))
		if f.Class == reason.Healthy {
			f = ofDaemon(mon, reason.Reason{Code: reason.PeerTokenStale})
		}
		format := "%s contains %s, which isn't at its global IP, so don't copy the Secret to a peer"
		if mon.Export.Refused.Is(reason.Ownership) {
			format = "%s contains %s, whose address may lead to another cluster, so don't copy the Secret to a peer"
		}
		f.Message = fmt.Sprintf(format, secret, mon.Daemon)
		return f
	}
	since := e.RookMemory.TokenCorrectSince
	if e.RookMemory.Stale() || since.IsZero() || e.removesMon() {
		f := e.ofCluster(reason.Reason{Code: reason.PeerTokenStale})
		f.Message = secret + " " + reason.PeerTokenStale.Sentence()
		return f
	}
	return Finding{
		Code: reason.PeerTokenRight, Class: reason.Healthy,
		Message: fmt.Sprintf("%s can be copied to a peer. It has contained the global IPs of the mons since %s",
			secret, since.Format(time.RFC3339)),
	}
}

// removesMon reports whether the token may still contain a mon that Rook has just removed without replacing it. Rook's
// in-memory mon list is already correct at that point, but Rook only rewrites the token at the end of the reconcile.
func (e *evaluation) removesMon() bool {
	return !e.Cluster.IsReady() && slices.ContainsFunc(e.Daemons, func(d inventory.Daemon) bool {
		if d.Daemon.Type != rook.Mon || e.StateOf(d).Code != reason.Leaving {
			return false
		}
		orphaned := d.Export.OrphanedSince
		isRecentlyRemoved := orphaned.After(e.RookMemory.TokenCorrectSince) && e.Now.Sub(orphaned) < daemonLimit
		return orphaned.IsZero() || isRecentlyRemoved
	})
}
