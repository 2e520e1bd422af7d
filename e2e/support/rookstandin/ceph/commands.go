package ceph

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"net/netip"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Commands are the Ceph commands of the operator.
type Commands interface {
	// QuorumStatus runs ceph quorum_status.
	QuorumStatus(ctx context.Context, access Access) (Quorum, error)
	// RemoveMon runs ceph mon remove.
	RemoveMon(ctx context.Context, access Access, id string) error
	// CreateKey runs ceph auth get-or-create-key. caps has pairs of a daemon type and its permissions.
	CreateKey(ctx context.Context, access Access, entity string, caps ...string) (string, error)
	// NewOSD runs ceph osd new.
	NewOSD(ctx context.Context, access Access, id, uuid string) error
	// OKToStopOSD runs ceph osd ok-to-stop. It returns at most limit OSDs that can stop together, including this one.
	// If this one cannot stop, it returns an error.
	OKToStopOSD(ctx context.Context, access Access, id string, limit int) ([]string, error)
	// Health runs ceph status.
	Health(ctx context.Context, access Access) (Health, error)
}

// Mirroring has the commands of the operator for mirrored pools.
type Mirroring interface {
	// EnableMirroring runs rbd mirror pool enable.
	EnableMirroring(ctx context.Context, access Access, pool, mode string) error
	// ImportToken runs rbd mirror pool peer bootstrap import. An empty direction means both.
	ImportToken(ctx context.Context, access Access, pool, token, direction string) error
	// MirrorSummary returns the summary of rbd mirror pool status.
	MirrorSummary(ctx context.Context, access Access, pool string) (map[string]any, error)
}

// Health is the result of ceph status.
type Health struct {
	// Status is HEALTH_OK, HEALTH_WARN or HEALTH_ERR.
	Status string
	// Checks has the failed health checks by code.
	Checks map[string]Check
	// Mons is the number of mons in quorum.
	Mons int
}

// Check is a failed health check.
type Check struct {
	Severity string `json:"severity"`
	Message  string `json:"message"`
}

// Access has the addresses and the key for Ceph commands. Like Rook's ceph.conf, it comes from the memory of the
// operator.
type Access struct {
	Dial     []netip.AddrPort
	AdminKey string
}

// MonHost returns the value of mon_host.
func (a Access) MonHost() string { return shapes.MonHost(a.Dial) }

// QuorumStatus implements Commands.
func (c *Cluster) QuorumStatus(_ context.Context, access Access) (Quorum, error) {
	var dial []netip.Addr
	for _, endpoint := range access.Dial {
		dial = append(dial, endpoint.Addr())
	}
	return c.QuorumAt(dial...)
}

// RemoveMon implements Commands. It removes the mon from the monmap.
func (c *Cluster) RemoveMon(ctx context.Context, access Access, id string) error {
	_, err := c.QuorumStatus(ctx, access)
	if err == nil {
		c.change(func() {
			delete(c.monmap, id)
			delete(c.mons, id)
		})
	}
	return err
}

// CreateKey implements Commands.
func (c *Cluster) CreateKey(ctx context.Context, access Access, entity string, _ ...string) (string, error) {
	_, err := c.QuorumStatus(ctx, access)
	return Key(entity), err
}

// Key returns the key of an entity in Ceph's encoding: the type (1, AES), the creation time, the length, and 16 bytes;
// all in base64. It only depends on the name, so that simulations are reproducible.
func Key(name string) string {
	secret := sha256.Sum256([]byte(name))
	key := binary.LittleEndian.AppendUint16(nil, 1)
	key = append(key, make([]byte, 8)...)
	key = binary.LittleEndian.AppendUint16(key, 16)
	return base64.StdEncoding.EncodeToString(append(key, secret[:16]...))
}

// NewOSD implements Commands.
func (c *Cluster) NewOSD(ctx context.Context, access Access, _, _ string) error {
	_, err := c.QuorumStatus(ctx, access)
	return err
}

// Health implements Commands. It reads the state of the OSDs from their Deployments.
func (c *Cluster) Health(ctx context.Context, access Access) (Health, error) {
	quorum, err := c.QuorumStatus(ctx, access)
	if err != nil {
		return Health{}, err
	}
	osds := &appsv1.DeploymentList{}
	if err := c.stored.List(ctx, osds, client.InNamespace(c.namespace),
		client.MatchingLabels{"app": shapes.OSDApp}); err != nil {
		return Health{}, fmt.Errorf("list the OSDs: %w", err)
	}
	health := Health{Status: "HEALTH_OK", Checks: map[string]Check{}, Mons: len(quorum.Members)}
	addCheck := func(check, message string) {
		health.Status, health.Checks[check] = "HEALTH_WARN", Check{Severity: "HEALTH_WARN", Message: message}
	}
	if down := len(quorum.Monmap) - len(quorum.Members); down > 0 {
		addCheck("MON_DOWN",
			fmt.Sprintf("%d/%d mons down, quorum %s", down, len(quorum.Monmap), strings.Join(quorum.Members, ",")))
	}
	for i := range osds.Items {
		if osds.Items[i].Status.AvailableReplicas == 0 {
			addCheck("OSD_DOWN", osds.Items[i].Name+" is down")
			addCheck("PG_DEGRADED", "degraded data redundancy")
		}
	}
	return health, nil
}
