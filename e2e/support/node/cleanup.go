package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

const endTimeout = time.Minute

// CleanUp removes what an interrupted run has left of the node: in dir, and in the directory that the run has used. It
// returns an error while that run is active.
func CleanUp(dir, name string) error {
	if err := (Options{Name: name, Dir: dir}).check(); err != nil {
		return fmt.Errorf("clean up after node %s: %w", name, err)
	}
	lock, err := lockName(name)
	if err != nil {
		return err
	}
	return unlock(lock, cleanUp(name, dir, savedDir(lock)))
}

// cleanUp kills the processes of the node first, then removes what they used. It recognizes them by their environment,
// cgroup or root directory.
func cleanUp(name string, dirs ...string) error {
	if err := endProcesses(name, dirs); err != nil {
		return err
	}
	all := []error{removeCgroups(name)}
	for _, path := range namespaces(name) {
		all = append(all, removeNamespace(path))
	}
	for _, dir := range dirs {
		if dir != "" {
			all = append(all, removeFiles(dir, name))
		}
	}
	return errors.Join(all...)
}

func removeFiles(dir, name string) error {
	var all []error
	for _, device := range loopDevices(dir) {
		all = append(all, detach(device))
	}
	all = append(all, unmountBelow(dir))
	for _, path := range filesElsewhere(dir, name) {
		all = append(all, os.Remove(path))
	}
	// Never delete files of a mounted file system.
	if left := mountsBelow(dir); len(left) > 0 {
		return errors.Join(append(all, fmt.Errorf("keep %s, which has mounts: %s", dir, strings.Join(left, ", ")))...)
	}
	return errors.Join(append(all, os.RemoveAll(dir))...)
}

// endProcesses repeats the search, because a killed process can have started another one.
func endProcesses(name string, dirs []string) error {
	deadline := time.Now().Add(endTimeout)
	for {
		found := processes(name, dirs...)
		if len(found) == 0 {
			return nil
		}
		for _, p := range found {
			if err := p.kill(); err != nil {
				return err
			}
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("processes of node %s do not end: %v", name, found)
		}
		time.Sleep(pollInterval / 5)
	}
}

func unmountBelow(dir string) error {
	var all []error
	for _, path := range slices.Backward(mountsBelow(dir)) {
		if err := unix.Unmount(path, unix.MNT_DETACH|unix.UMOUNT_NOFOLLOW); err != nil && !errors.Is(err, unix.EINVAL) {
			all = append(all, fmt.Errorf("unmount %s: %w", path, err))
		}
	}
	return errors.Join(all...)
}

// removeNamespace removes the name. The kernel deletes the namespace with its last process.
func removeNamespace(path string) error {
	if err := unix.Unmount(path, unix.MNT_DETACH); err != nil && !errors.Is(err, unix.EINVAL) {
		return fmt.Errorf("remove network namespace %s: %w", path, err)
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("remove network namespace %s: %w", path, err)
	}
	return nil
}

// removeCgroups retries, because the kernel removes ended processes with a delay.
func removeCgroups(name string) error {
	deadline := time.Now().Add(endTimeout)
	for {
		var failed []error
		for _, dir := range slices.Backward(cgroups(name)) {
			if err := unix.Rmdir(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
				failed = append(failed, fmt.Errorf("remove cgroup %s: %w", dir, err))
			}
		}
		if len(failed) == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return errors.Join(failed...)
		}
		time.Sleep(pollInterval / 5)
	}
}

func detach(device string) error {
	file, err := os.Open(device)
	if err != nil {
		return fmt.Errorf("detach loop device: %w", err)
	}
	defer func() { _ = file.Close() }()
	if err := unix.IoctlSetInt(int(file.Fd()), unix.LOOP_CLR_FD, 0); err != nil && !errors.Is(err, unix.ENXIO) {
		return fmt.Errorf("detach loop device %s: %w", device, err)
	}
	return nil
}

// filesElsewhere returns the files outside of the node's directory, whose paths are not configurable: the CNI cache and
// the kubelet's links to logs.
func filesElsewhere(dir, name string) []string {
	found, _ := filepath.Glob("/var/lib/cni/results/" + cniNetwork(name) + "-*")
	links, _ := filepath.Glob("/var/log/containers/*.log")
	for _, link := range links {
		if target, err := os.Readlink(link); err == nil && below(target, dir) {
			found = append(found, link)
		}
	}
	return found
}

func below(path, dir string) bool { return path == dir || strings.HasPrefix(path, dir+"/") }
