package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// AddDisk attaches an empty sparse file of so many bytes as a loop device, and returns its name, such as loop3. Stop
// detaches it. Privileged pods of all nodes see all disks of the machine, so the caller must select it by this name.
func (n *Node) AddDisk(ctx context.Context, size int64) (string, error) {
	file, err := os.CreateTemp(n.dir, "disk-")
	if err != nil {
		return "", fmt.Errorf("create a disk: %w", err)
	}
	if err := errors.Join(file.Truncate(size), file.Close()); err != nil {
		return "", fmt.Errorf("create a disk: %w", err)
	}
	out, err := exec.CommandContext(ctx, "losetup", "--find", "--show", file.Name()).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("attach %s: %w: %s", file.Name(), err, out)
	}
	if err := addUdevRecords(); err != nil {
		return "", fmt.Errorf("write the udev records of the disks: %w", err)
	}
	return filepath.Base(strings.TrimSpace(string(out))), nil
}

// addUdevRecords gives each block device an empty record if it has none, as on a machine without udev. ceph-volume of
// Ceph 20 fails otherwise. The records stay until the next boot, because other nodes can need them.
func addUdevRecords() error {
	const records = "/run/udev/data"
	if err := os.MkdirAll(records, 0o755); err != nil {
		return err
	}
	devices, err := os.ReadDir("/sys/dev/block")
	if err != nil {
		return err
	}
	for _, device := range devices {
		path := filepath.Join(records, "b"+device.Name())
		if _, err := os.Stat(path); err == nil {
			continue
		}
		if err := os.WriteFile(path, []byte("I:1\nE:ID_BUS=\n"), 0o644); err != nil {
			return err
		}
	}
	return nil
}
