package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// checkEncrypted refuses a pair whose data may cross the link in clear text, unless an admin has opted out. The sending
// cluster has the settings. Of the two volume agents, only that of the receiving cluster may read them.
func checkEncrypted(ctx context.Context, p volume.Pair) error {
	t, err := Once(p.From, "transport", func() (rbd.Transport, error) {
		t, err := rbd.ReadTransport(ctx, p.From.Pool().Call)
		return t, p.From.Cluster.Unreadable("find out whether mirroring is encrypted", err)
	})
	if err != nil {
		return err
	}
	receiver, err := PoolInfo(ctx, p.To)
	if err != nil {
		return err
	}
	for _, peer := range receiver.Peers {
		if peer.Direction != rbd.OnlySends && !t.Encrypts(peer.User) && !t.IsOptedOut(peer.User) {
			return clearTextError(p, t.Obstacle())
		}
	}
	return nil
}

func clearTextError(p volume.Pair, cause string) error {
	const optOut = "or run connect with --no-encryption if the link is private (" + advice.EncryptionPage + ")"
	if cause != "" {
		return obstacle.Refuse("pool %s can't be mirrored to %s with encryption, because %s in %s. Let that daemon "+
			"use encryption and run connect, %s", p.From.PoolName, p.To.Cluster.Name, cause, p.From.Cluster.Name,
			optOut)
	}
	return obstacle.Refuse("pool %s is mirrored to %s without encryption. Run connect, which turns it on and restarts "+
		"rbd-mirror, %s", p.From.PoolName, p.To.Cluster.Name, optOut)
}
