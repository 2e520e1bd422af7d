package rig

import (
	"context"
	"crypto/rand"
	"regexp"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// WriteRandom changes an image, and returns its checksum.
func (c *CephCluster) WriteRandom(ctx context.Context, st T, d Disk, offset uint64) string {
	data := make([]byte, WriteSize)
	Need(rand.Read(data))(st)
	require.NoError(st, realceph.WriteImage(ctx, c.Shell, d.Pool, d.Image, offset, data))
	return c.ImageSum(ctx, st, d)
}

// ImageSum returns the SHA-256 checksum of an image.
func (c *CephCluster) ImageSum(ctx context.Context, st T, d Disk) string {
	return Need(realceph.ImageSum(ctx, c.Shell, d.Pool, d.Image))(st)
}

// CheckImage asserts that an image has this checksum. It doesn't wait, because a user starts the application right
// after the command.
func (c *CephCluster) CheckImage(ctx context.Context, st T, d Disk, sum string) {
	require.Equal(st, sum, c.ImageSum(ctx, st, d), "data in %s", c.Name)
	st.Notef("%s has the data of its peer, SHA-256 %s...", c.Name, sum[:16])
}

const (
	// ImageSize is the size of a test image, in MiB.
	ImageSize = 64
	// WriteSize is the size of one write to an image, in bytes.
	WriteSize = 16 << 20
)

// Disk names an RBD image.
type Disk struct{ Pool, Image string }

// Spec returns the name in the form that rbd takes, POOL/IMAGE.
func (d Disk) Spec() string { return d.Pool + "/" + d.Image }

// RecoverFromTrash gets an image back with the blocks of docs/use/delete.md, and returns the checksum of the result.
func (c *CephCluster) RecoverFromTrash(t Terminal, d Disk) string {
	here := Edit{"west", c.Cluster.ID}
	listed := t.RunPages("list-trash", here)
	row := regexp.MustCompile(`(?m)^(\w+) +` + d.Image + ` .*protected until`).FindStringSubmatch(listed)
	require.NotNil(t.T, row, listed)
	t.RunPages("restore-from-trash", here, Edit{"IMAGE_ID", row[1]})
	recovered := Disk{Pool: d.Pool, Image: "recovered-" + row[1]}
	sum := c.ImageSum(t.Ctx, t.T, recovered)
	c.WriteRandom(t.Ctx, t.T, recovered, 0)
	Need(c.Shell.Run(t.Ctx, nil, "rbd", "rm", "--no-progress", d.Pool+"/restored-"+row[1]))(t.T)
	return sum
}
