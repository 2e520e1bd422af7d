package realceph

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"strings"
	"text/template"
	"time"
)

//go:embed mirror.yaml
var mirrorText string

var mirrorDaemon = template.Must(template.New("mirror").Parse(mirrorText))

// MirrorDaemon returns the manifest of the mirror daemon.
func MirrorDaemon(ctx context.Context, c Client, namespace, image string) ([]byte, error) {
	key, err := c.Run(ctx, nil, "ceph", "auth", "get-or-create-key", "client.rbd-mirror.a", "mon", "profile rbd-mirror",
		"osd", "profile rbd")
	if err != nil {
		return nil, err
	}
	fsid, err := c.Run(ctx, nil, "ceph", "fsid")
	if err != nil {
		return nil, err
	}
	var filled bytes.Buffer
	err = mirrorDaemon.Execute(&filled, map[string]string{
		"Namespace": namespace, "Image": image, "Key": strings.TrimSpace(key), "FSID": strings.TrimSpace(fsid),
	})
	return filled.Bytes(), err
}

// EnableMirroring enables mirroring for the images of a pool that have a journal.
func EnableMirroring(ctx context.Context, c Client, pool, siteName string) error {
	return run(ctx, c, "rbd", "mirror", "pool", "enable", "--site-name", siteName, pool, "pool")
}

// BootstrapToken returns the token with which a peer can mirror from this cluster.
func BootstrapToken(ctx context.Context, c Client, pool, siteName string) (string, error) {
	out, err := c.Run(ctx, nil, "rbd", "mirror", "pool", "peer", "bootstrap", "create", "--site-name", siteName, pool)
	return strings.TrimSpace(out), err
}

// PeerKey creates the user with which peers mirror from this cluster, like Rook, and returns its key.
func PeerKey(ctx context.Context, c Client, clientID string) (string, error) {
	out, err := c.Run(ctx, nil, "ceph", "auth", "get-or-create-key", "client."+clientID,
		"mon", "profile rbd-mirror-peer", "osd", "profile rbd")
	return strings.TrimSpace(out), err
}

// ImportToken adds a peer by its token, and mirrors in both directions.
func ImportToken(ctx context.Context, c Client, pool, siteName, token string) error {
	_, err := c.Run(ctx, strings.NewReader(token), "rbd", "mirror", "pool", "peer", "bootstrap", "import",
		"--site-name", siteName, "--direction", "rx-tx", pool, "-")
	return err
}

// FailOver demotes an image on one side, and promotes it on the other without data loss. It waits until all changes are
// replayed, and until the demotion has arrived; otherwise, the image would have a split brain.
func FailOver(ctx context.Context, from, to Client, pool, image string) error {
	if err := awaitMirror(ctx, to, pool, image, "up+replaying", `"entries_behind_primary":0`); err != nil {
		return err
	}
	if err := run(ctx, from, "rbd", "mirror", "image", "demote", pool+"/"+image); err != nil {
		return err
	}
	if err := awaitMirror(ctx, to, pool, image, "up+unknown", "remote image"); err != nil {
		return err
	}
	return run(ctx, to, "rbd", "mirror", "image", "promote", pool+"/"+image)
}

// awaitMirror waits until the mirror of an image has the state and the description.
func awaitMirror(ctx context.Context, c Client, pool, image, state, description string) error {
	return Await(ctx, func() error {
		var now struct {
			State       string `json:"state"`
			Description string `json:"description"`
		}
		err := runJSON(ctx, c, &now, "rbd", "mirror", "image", "status", pool+"/"+image)
		if err == nil && (now.State != state || !strings.Contains(now.Description, description)) {
			err = fmt.Errorf("the mirror of image %s/%s is %s (%s), not %s (%s)",
				pool, image, now.State, now.Description, state, description)
		}
		return err
	})
}

// Await calls try until it succeeds, and returns its last error when ctx ends.
func Await(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return errors.Join(context.Cause(ctx), err)
		case <-time.After(500 * time.Millisecond):
		}
	}
}
