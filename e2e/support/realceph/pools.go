package realceph

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"strconv"
	"strings"
)

// CreatePool creates a small pool for RBD images and objects.
func CreatePool(ctx context.Context, c Client, pool string) error {
	if err := run(ctx, c, "ceph", "osd", "pool", "create", pool, "8", "8"); err != nil {
		return err
	}
	return run(ctx, c, "rbd", "pool", "init", pool)
}

// PutObject writes an object.
func PutObject(ctx context.Context, c Client, pool, object string, data io.Reader) error {
	_, err := c.Run(ctx, data, "rados", "-p", pool, "put", object, "-")
	return err
}

// ObjectSum returns the SHA-256 checksum of an object.
func ObjectSum(ctx context.Context, c Client, pool, object string) (string, error) {
	return sum(ctx, c, "rados", "-p", pool, "get", object, "-")
}

// sum runs a program and returns the SHA-256 checksum of its output. The data stays in the pod.
func sum(ctx context.Context, c Client, args ...string) (string, error) {
	out, err := c.Run(ctx, nil, append([]string{"bash", "-o", "pipefail", "-c", `"$@" | sha256sum`, "--"}, args...)...)
	if err != nil {
		return "", err
	}
	digest, _, found := strings.Cut(out, " ")
	if !found {
		return "", errors.New("unexpected output of sha256sum: " + strings.TrimSpace(out))
	}
	return digest, nil
}

// CreateImage creates an RBD image with a journal, which can be mirrored.
func CreateImage(ctx context.Context, c Client, pool, image string, mebibytes int) error {
	return run(ctx, c, "rbd", "create", pool+"/"+image, "--size", strconv.Itoa(mebibytes)+"M",
		"--image-feature", "exclusive-lock", "--image-feature", "journaling")
}

// WriteImage writes data into an image.
func WriteImage(ctx context.Context, c Client, pool, image string, offset uint64, data []byte) error {
	_, err := c.Run(ctx, bytes.NewReader(imageDiff(offset, data)), "rbd", "import-diff", "--no-progress", "-",
		pool+"/"+image)
	return err
}

// imageDiff returns a diff with one write, in the format of rbd export-diff.
func imageDiff(offset uint64, data []byte) []byte {
	diff := []byte("rbd diff v1\nw")
	diff = binary.LittleEndian.AppendUint64(diff, offset)
	diff = binary.LittleEndian.AppendUint64(diff, uint64(len(data)))
	diff = append(diff, data...)
	return append(diff, 'e')
}

// ImageSum returns the SHA-256 checksum of an image.
func ImageSum(ctx context.Context, c Client, pool, image string) (string, error) {
	return sum(ctx, c, "rbd", "export", "--no-progress", pool+"/"+image, "-")
}
