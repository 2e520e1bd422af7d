package cli

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// namespaceNotes returns why the daemons of a namespace are not managed.
func namespaceNotes(s view.Snapshot) []string {
	var notes []string
	if !s.Enabled {
		if exports := len(
			inventory.Filter(s.Daemons, func(d inventory.Daemon) bool { return d.Export.Managed })); exports > 0 {
			notes = append(notes, disabledNote(s.Namespace, exports))
		} else {
			notes = append(notes, fmt.Sprintf("namespace %s has no label %s=true", s.Namespace, v1alpha1.EnabledLabel))
		}
	}
	if s.Cluster != nil {
		if skip := s.Cluster.SkipReason(); skip.Code != "" {
			notes = append(notes,
				fmt.Sprintf("CephCluster %s/%s is skipped: each daemon %s", s.Namespace, s.Cluster.Name, skip))
		} else if why := s.Cluster.NetworkProblem(); why.Code != "" {
			notes = append(notes,
				fmt.Sprintf("CephCluster %s/%s keeps its global IPs, but new OSDs get none: each %s",
					s.Namespace, s.Cluster.Name, why))
		} else if why := s.Cluster.PortProblem(); why.Code != "" {
			notes = append(notes,
				fmt.Sprintf("CephCluster %s/%s: %s. Remove this setting", s.Namespace, s.Cluster.Name, why.Detail))
		}
		if why := s.Cluster.Rollback(); why.Code != "" {
			notes = append(notes, fmt.Sprintf("CephCluster %s/%s %s", s.Namespace, s.Cluster.Name, why))
		}
		if why := s.Cluster.RangeProblem; why.Code != "" {
			notes = append(notes, fmt.Sprintf("CephCluster %s/%s %s", s.Namespace, s.Cluster.Name, why))
		}
		if invalid := s.Cluster.ServiceMetadata.Invalid; invalid != "" {
			notes = append(notes, fmt.Sprintf("%s: %s", s.Namespace, invalid))
		}
	}
	for i := range s.Denied {
		if _, ofDaemon := s.Denied[i].Daemon(s.Namespace); !ofDaemon {
			notes = append(notes, fmt.Sprintf("namespace %s %s", s.Namespace, s.Denied[i].State(s.Namespace)))
		}
	}
	return notes
}

// disabledNotes returns the namespaces that were disabled while daemons are exported there. It needs the right to list
// all of them.
func disabledNotes(ctx context.Context, v *view.View) []string {
	exported, err := v.DisabledExports(ctx)
	if err != nil {
		return nil
	}
	var notes []string
	for _, namespace := range slices.Sorted(maps.Keys(exported)) {
		notes = append(notes, disabledNote(namespace, exported[namespace]))
	}
	return notes
}

func disabledNote(namespace string, exports int) string {
	return fmt.Sprintf("namespace %s %s (exports: %d)", namespace, reason.NamespaceDisabled.Sentence(), exports)
}

// tokenLine returns whether the peer token can be copied to a peer, and since when.
func tokenLine(cluster inventory.Cluster, rookMemory monlist.RookMemory, daemons []inventory.Daemon) string {
	secret := "Secret " + cluster.Namespace + "/" + monlist.PeerTokenName(cluster.Name)
	if rookMemory.TokenCorrectSince.IsZero() {
		return secret + " " + reason.PeerTokenStale.Sentence()
	}
	if mon, found := inventory.MonWithoutGlobalIP(daemons); found {
		return fmt.Sprintf("%s contains %s, which is not at its global IP: do not copy it to a peer", secret, mon.Daemon)
	}
	return fmt.Sprintf("%s contains the global IPs of the mons since %s, and can be copied to a peer",
		secret, rookMemory.TokenCorrectSince.Format(time.RFC3339))
}

// readNamespace returns the state of a namespace for `status` and `plan`.
func (c connection) readNamespace(ctx context.Context, namespace string) (migration.Input, error) {
	input, err := migration.ReadInput(ctx, c.view, namespace, manager.MigrationSettings(c.settings), time.Now())
	if apierrors.IsForbidden(err) && input.Cluster != nil {
		// The user may not list the pods. The leader's report then says how far a move has come.
		err = nil
	}
	if c := input.Cluster; c != nil {
		// The settings of the manager contain this too, but the user may not be allowed to read them.
		c.IPv6GlobalIPs = c.IPv6GlobalIPs ||
			slices.ContainsFunc(input.Daemons, func(d inventory.Daemon) bool { return d.Export.GlobalIP.Is6() })
	}
	return input, err
}

// migrationNotes returns the number of daemons to migrate, and what the next one waits for. published is the last
// report of the leader, and can be nil.
func migrationNotes(f migration.Input, published *v1alpha1.MigrationStatus) []string {
	plan := migration.MakePlan(f)
	if !f.Enabled {
		return nil
	}
	if len(plan.Daemons) == 0 {
		if plan.Next.Daemon.Type == rook.Mgr {
			return []string{fmt.Sprintf("%s: %s", f.Namespace, nextStep(f, plan, published))}
		}
		return nil
	}
	goal := "be migrated to global IPs"
	if f.Cluster.RollsBack {
		goal = "leave their global IPs"
	}
	notes := []string{
		fmt.Sprintf("%s: %s remain to %s", f.Namespace, counted(plan.Count()), goal),
		fmt.Sprintf("%s: %s", f.Namespace, nextStep(f, plan, published)),
	}
	if plan.Why.Code == reason.MigrationOff && plan.Method.Name == v1alpha1.MonMigrationReplace {
		notes = append(notes, fmt.Sprintf("%s: %s", f.Namespace, manualStep(f)))
	}
	return notes
}

// publishedMigration returns the last report of the leader, or nil if it cannot be read.
func (c connection) publishedMigration(ctx context.Context, f migration.Input) *v1alpha1.MigrationStatus {
	if f.Cluster == nil || !f.NamespaceSettings.MovesMons && f.Move == nil {
		return nil
	}
	objects, _ := c.view.Store.Objects(ctx, f.Namespace)
	for i := range objects {
		if objects[i].Name == f.Cluster.Name {
			return objects[i].Status.Migration
		}
	}
	return nil
}

// manualStep returns the command for the next step, or what it has to wait for. Without waiting, the quorum could be
// lost.
func manualStep(f migration.Input) string {
	f = f.ByHand()
	plan := migration.MakePlan(f)
	if plan.Next.Action == migration.StopMon || plan.Next.Action == migration.WriteDaemon {
		return "to do it by hand: " + byHand(plan.Next.Daemon, f.Now)
	}
	return "not to be done by hand either: " + nextStep(f, plan, nil)
}

// nextStep returns what the leader does next, or waits for. A command does not connect to the mons, so it takes what
// depends on that from the report of the leader.
func nextStep(f migration.Input, plan migration.Plan, published *v1alpha1.MigrationStatus) string {
	if published != nil && published.Message != "" {
		isAboutMove := f.Move != nil && published.Daemon == plan.Next.Daemon.Name()
		if isAboutMove || published.Reason.Is(reason.Probed) && plan.Next.Daemon.Type == rook.Mon {
			return published.Message
		}
	}
	for _, d := range f.Daemons {
		if d.Daemon == plan.Next.Daemon && d.Denial != nil {
			return f.Sentence(plan.Next, d.State())
		}
	}
	restarts := []migration.Action{migration.StopMon, migration.WriteDaemon, migration.StartMove}
	if f.Move == nil && slices.Contains(restarts, plan.Next.Action) {
		return plan.Next.Daemon.String() + " " + reason.Settling.Sentence()
	}
	return f.Sentence(plan.Next, plan.Why)
}

// byHand returns the command with the same effect as the step of the leader. The time makes the value of the annotation
// a new one.
func byHand(d rook.Daemon, now time.Time) string {
	if d.Type == rook.Mon {
		return fmt.Sprintf("kubectl -n %s scale deployment %s --replicas=0", d.Namespace, d.Name())
	}
	return fmt.Sprintf("kubectl -n %s annotate deployment %s --overwrite %s=by-hand-%d",
		d.Namespace, d.Name(), v1alpha1.AskedAnnotation, now.Unix())
}

func counted(daemons map[rook.Type]int) string {
	texts := []string{count(daemons[rook.Mon], "mon"), count(daemons[rook.OSD], "OSD")}
	if n := daemons[rook.MDS]; n > 0 {
		texts = append(texts, count(n, "MDS daemon"))
	}
	if n := daemons[rook.Mgr]; n > 0 {
		texts = append(texts, count(n, "mgr"))
	}
	return strings.Join(texts, " and ")
}

func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
