package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
)

// access is what a client needs to connect to a Ceph cluster.
type access struct{ user, key, monHost string }

// accessPatterns keep a value from adding lines to Ceph's configuration.
var accessPatterns = map[string]*regexp.Regexp{
	v1alpha1.AgentUserKey:    regexp.MustCompile(`^\w[\w.-]*$`),
	v1alpha1.AgentKeyKey:     regexp.MustCompile(`^[A-Za-z0-9+/]+=*$`),
	v1alpha1.AgentMonHostKey: regexp.MustCompile(`^[\w.:,/\[\] -]+$`),
}

// readAccess reads the files of a mounted Secret. Its errors don't contain their values.
func readAccess(dir string) (access, error) {
	values := map[string]string{}
	for name, pattern := range accessPatterns {
		path := filepath.Join(dir, name)
		text, err := os.ReadFile(path)
		if err != nil {
			return access{}, fmt.Errorf("read the credentials for Ceph: %w", err)
		}
		if values[name] = strings.TrimSpace(string(text)); !pattern.MatchString(values[name]) {
			return access{}, fmt.Errorf("%s has an invalid value: check the Secret that it comes from", path)
		}
	}
	return access{values[v1alpha1.AgentUserKey], values[v1alpha1.AgentKeyKey], values[v1alpha1.AgentMonHostKey]}, nil
}

// configFormat is the template of ceph.conf, which takes the addresses of the mons and the directory of the keyring.
// The pod's file system is read-only, so Ceph gets no log file and no admin socket.
const configFormat = `[global]
mon_host = %s
keyring = %s/keyring
client_mount_timeout = 20
log_file = /dev/null
admin_socket =
`

// connection runs the script of package rbd for one Ceph cluster, as a child process.
type connection struct {
	// dir has the files ceph.conf and keyring.
	dir string
	// grace is how long the script may take to finish its writes when it is stopped.
	grace time.Duration
	// failsFast makes all requests fail after one has got no answer, until the next call of configure.
	failsFast bool
	// env has further environment variables for the script.
	env []string
	// start runs the script as the given user.
	start func(ctx context.Context, who access, stdin io.Reader, stdout io.Writer, command ...string) error

	mu      sync.Mutex
	access  access
	err     error
	session *rbd.Session
	stop    context.CancelFunc
	running sync.WaitGroup
}

// newLocalConnection returns a connection that survives a slow request, because killing a client that holds the lock of
// an image would stall the application.
func newLocalConnection(dir string) *connection {
	c := &connection{dir: dir, grace: 20 * time.Second}
	c.start = c.startProcess
	return c
}

// newPeerConnection returns a connection that starts afresh in the round after a timeout. Without that, a cut link
// would cost one timeout for each request, and the old TCP connections could take many minutes to recover.
func newPeerConnection(dir string) *connection {
	c := &connection{dir: dir, grace: time.Second, failsFast: true, env: []string{rbd.RemoteVariable + "=1"}}
	c.start = c.startProcess
	return c
}

// configure sets the credentials for the next requests, or the error that they return. A script that runs only ends if
// the key has changed, because it follows the mons by itself.
func (c *connection) configure(to access, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && to != c.access {
		err = c.writeConfig(to)
	}
	if err != nil {
		to = access{}
	}
	if to.user != c.access.user || to.key != c.access.key {
		c.endSession()
	}
	c.access = to
	c.err = err
}

func (c *connection) writeConfig(to access) error {
	err := os.MkdirAll(c.dir, 0o700)
	for name, text := range map[string]string{
		"ceph.conf": fmt.Sprintf(configFormat, to.monHost, c.dir),
		"keyring":   fmt.Sprintf("[client.%s]\nkey = %s\n", to.user, to.key),
	} {
		// A program that the script starts can read the file at any moment.
		path := filepath.Join(c.dir, name)
		err = errors.Join(err, os.WriteFile(path+".new", []byte(text), 0o600), os.Rename(path+".new", path))
	}
	if err != nil {
		return fmt.Errorf("write Ceph's configuration: %w", err)
	}
	return nil
}

// endSession stops the script, if one is running. The caller has to hold c.mu.
func (c *connection) endSession() {
	if c.session != nil {
		c.stop()
		c.session = nil
	}
}

// close returns when all scripts have ended.
func (c *connection) close() {
	c.configure(access{}, errors.New("the agent is shutting down"))
	c.running.Wait()
}

// call implements rbd.Caller.
func (c *connection) call(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
	session, err := c.currentSession(ctx)
	if err != nil {
		return nil, err
	}
	result, err := session.Call(ctx, request)
	_, hasAnswered := errors.AsType[rbd.Error](err)
	// A client that breaks one of the script's locks also blocklists it, and only a new process can connect again.
	if err != nil && !hasAnswered && c.failsFast || rbd.HasNumber(err, rbd.Blocklisted) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.session == session {
			c.endSession()
			c.err = err
		}
	}
	return result, err
}

func (c *connection) currentSession(ctx context.Context) (*rbd.Session, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil || c.session != nil {
		return c.session, c.err
	}
	lifetime, stop := context.WithCancel(context.WithoutCancel(ctx))
	who := c.access
	c.stop = stop
	c.session = rbd.NewSession(func(_ context.Context, stdin io.Reader, stdout io.Writer, command ...string) error {
		c.running.Add(1)
		defer c.running.Done()
		return c.start(lifetime, who, stdin, stdout, command...)
	})
	return c.session, nil
}

// maxStderr limits how much of the script's messages is kept for an error.
const maxStderr = 400

// startProcess runs a command until it exits. When the context ends, it closes the command's input, on which the script
// finishes what it has begun.
func (c *connection) startProcess(
	ctx context.Context, who access, stdin io.Reader, stdout io.Writer, command ...string,
) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = append(os.Environ(), "CEPH_CONF="+filepath.Join(c.dir, "ceph.conf"), "CEPH_ARGS=--id="+who.user,
		rbd.UserVariable+"="+who.user)
	cmd.Env = append(cmd.Env, c.env...)
	var stderr lastLine
	cmd.Stdout, cmd.Stderr = stdout, &stderr
	input, err := cmd.StdinPipe()
	if err != nil {
		return fmt.Errorf("connect to Ceph: %w", err)
	}
	cmd.Cancel = input.Close
	cmd.WaitDelay = c.grace
	go func() {
		_, _ = io.Copy(input, stdin)
		_ = input.Close()
	}()
	if err := cmd.Run(); err != nil {
		text := strings.ReplaceAll(string(stderr), who.key, "KEY")
		return fmt.Errorf("connect to Ceph as client.%s: %w: %s", who.user, err, reason.Shorten(text, maxStderr))
	}
	return nil
}

// lastLine keeps the last line that was written to it. A script that runs for months can write many.
type lastLine []byte

func (l *lastLine) Write(text []byte) (int, error) {
	if trimmed := bytes.TrimSpace(text); len(trimmed) > 0 {
		*l = bytes.Clone(trimmed[bytes.LastIndexByte(trimmed, '\n')+1:])
	}
	return len(text), nil
}

// caller returns the connection with a time limit for each request.
func (c *connection) caller() rbd.Caller { return toolbox.WithTimeouts(c.call, "Ceph") }
