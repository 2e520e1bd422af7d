package node

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// lockName locks the name of a node, so that two runs do not remove each other's nodes. The lock ends with the process.
func lockName(name string) (*os.File, error) {
	path := "/run/rook-clusterset-node-" + name + ".lock"
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock the name of node %s: %w", name, err)
	}
	if err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("another run uses node %s (%s is locked): %w", name, path, err),
			file.Close())
	}
	return file, nil
}

// saveDir stores the directory of the node in the lock file, for the cleanup after a crash.
func saveDir(lock *os.File, dir string) error {
	return os.WriteFile(lock.Name(), []byte(dir), 0o600)
}

func savedDir(lock *os.File) string {
	text, err := os.ReadFile(lock.Name())
	if err != nil {
		return ""
	}
	return string(text)
}

// unlock releases the name. After a failure, the lock file remains for the next cleanup.
func unlock(lock *os.File, failure error) error {
	if failure != nil {
		return errors.Join(failure, lock.Close())
	}
	return errors.Join(os.Remove(lock.Name()), lock.Close())
}
