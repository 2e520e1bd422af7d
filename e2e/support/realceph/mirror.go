package realceph

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"text/template"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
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

//go:embed toolbox.yaml
var toolbox []byte

// Toolbox returns the manifest of Rook's toolbox.
func Toolbox(image string) []byte { return bytes.Replace(toolbox, []byte("IMAGE"), []byte(image), 1) }

var _ ceph.Mirroring = Commands{}

// EnableMirroring implements ceph.Mirroring.
func (c Commands) EnableMirroring(ctx context.Context, access ceph.Access, pool, mode string) error {
	_, err := c.run(ctx, nil, rbd, access, "mirror", "pool", "enable", pool, mode)
	return err
}

// ImportToken implements ceph.Mirroring.
func (c Commands) ImportToken(ctx context.Context, access ceph.Access, pool, token, direction string) error {
	_, err := c.run(ctx, strings.NewReader(token), rbd, access,
		"mirror", "pool", "peer", "bootstrap", "import", pool, "-", "--direction", cmp.Or(direction, "rx-tx"))
	return err
}

// MirrorSummary implements ceph.Mirroring.
func (c Commands) MirrorSummary(ctx context.Context, access ceph.Access, pool string) (map[string]any, error) {
	out, err := c.run(ctx, nil, rbd, access, "mirror", "pool", "status", "--format=json", pool)
	if err != nil {
		return nil, err
	}
	var status struct {
		Summary map[string]any `json:"summary"`
	}
	if err := json.Unmarshal(out, &status); err != nil {
		return nil, fmt.Errorf("decode the output of rbd mirror pool status: %w", err)
	}
	return status.Summary, nil
}

// rbd has Rook's timeout for a command.
var rbd = []string{"timeout", connectTimeout, "rbd", "--conf=/dev/null"}

// CheckCutOff returns an error unless rbd-mirror reports that it cannot connect to the peer of the pool.
func CheckCutOff(ctx context.Context, c Client, pool string) error {
	status, err := c.Run(ctx, nil, "rbd", "mirror", "pool", "status", "--verbose", pool)
	if err == nil && !strings.Contains(status, "unable to connect to remote cluster") {
		err = fmt.Errorf("rbd-mirror reports no failed connection: %s", status)
	}
	return err
}

// Await calls try until it succeeds, and returns its last error when ctx ends.
func Await(ctx context.Context, try func() error) error {
	for {
		started := time.Now()
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return errors.Join(context.Cause(ctx), err)
		// On a busy machine, the tries would otherwise take the CPU time from what they wait for.
		case <-time.After(500*time.Millisecond + min(2*time.Since(started), 2*time.Second)):
		}
	}
}
