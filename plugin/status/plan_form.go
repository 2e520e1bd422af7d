package status

import (
	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// planItem is the plan of one CephCluster in JSON and YAML.
type planItem struct {
	Namespace string         `json:"namespace"`
	Cluster   string         `json:"cluster"`
	Enabled   bool           `json:"enabled"`
	Class     reason.Class   `json:"class"`
	Cause     health.Finding `json:"cause"`
	// NextDaemon is the Deployment of the daemon whose step is next, and Reason the state of that step.
	NextDaemon      string          `json:"nextDaemon,omitempty"`
	Reason          reason.Code     `json:"reason,omitempty"`
	Method          string          `json:"method"`
	EstimateSeconds int64           `json:"estimateSeconds"`
	OSDMethod       string          `json:"osdMethod"`
	OSDsDownAtOnce  int             `json:"osdsDownAtOnce"`
	Methods         []methodItem    `json:"methods"`
	Daemons         []plannedDaemon `json:"daemons"`
	Blockers        []blocker       `json:"blockers"`
	Warnings        []advice.Text   `json:"warnings,omitempty"`
	Addresses       resolver.Usage  `json:"addresses,omitempty"`
	// Unchecked says what wasn't checked, so that an empty list of blockers isn't mistaken for a full pass.
	Unchecked []string `json:"unchecked,omitempty"`
}

type methodItem struct {
	Name            string `json:"name"`
	EstimateSeconds int64  `json:"estimateSeconds"`
	Obstacle        string `json:"obstacle,omitempty"`
}

type plannedDaemon struct {
	Name string `json:"name"`
	// From is empty for a pod IP, and To for an address that isn't known yet.
	From      string      `json:"from,omitempty"`
	To        string      `json:"to,omitempty"`
	Target    string      `json:"target"`
	Replaced  bool        `json:"replaced"`
	BlockedBy reason.Code `json:"blockedBy,omitempty"`
}

func newPlanItem(p *planned, plan migration.Plan, blockers []blocker) planItem {
	item := planItem{
		Namespace: p.Namespace, Cluster: p.Cluster.Name, Enabled: p.Enabled,
		Class: p.Diagnosis.Class, Cause: p.Diagnosis.Cause(), Reason: plan.Why.Code,
		Method: plan.Method.Name, EstimateSeconds: int64(plan.Method.Estimate.Seconds()),
		OSDMethod: plan.OSDs.Name, OSDsDownAtOnce: plan.OSDs.AtOnce,
		Daemons: []plannedDaemon{}, Blockers: append([]blocker{}, blockers...), Warnings: p.warnings,
		Methods: []methodItem{}, Addresses: p.usage, Unchecked: p.unread,
	}
	if plan.Next.Daemon.ID != "" {
		item.NextDaemon = plan.Next.Daemon.Name()
	}
	for _, m := range append([]migration.MonMethod{plan.Method}, plan.Others...) {
		if m.Name != "" {
			item.Methods = append(item.Methods,
				methodItem{Name: m.Name, EstimateSeconds: int64(m.Estimate.Seconds()), Obstacle: m.Obstacle.Detail})
		}
	}
	blocked := blockedBy(plan, blockers)
	for i, m := range plan.Daemons {
		d := plannedDaemon{
			Name: m.Daemon.Name(), From: rook.AddressText(m.From), Target: targetName(m.To), Replaced: m.IsReplaced,
			BlockedBy: blocked[i],
		}
		if !m.IsReplaced && !m.To.IP.IsUnspecified() {
			d.To = rook.AddressText(m.To.IP)
		}
		item.Daemons = append(item.Daemons, d)
	}
	return item
}

func targetName(target inventory.Target) string {
	if target.Kind == inventory.PodIP {
		return "pod_ip"
	}
	if target.Kind == inventory.ClusterIP {
		return "cluster_ip"
	}
	return "global_ip"
}
