package rig

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

//go:embed testdata/client.py
var connectedClient string

const (
	// connectedTimeout limits the run time of the connected client.
	connectedTimeout = 2 * time.Hour
	// stopFile is a file in the pod whose creation stops the client.
	stopFile = "/tmp/client-stop"
	// timedOut is the exit code of timeout(1) for a program that it ended.
	timedOut = 124
)

// clientID matches the last ID in the log of rados. An earlier one only serves to read the configuration.
var clientID = regexp.MustCompile(`(?s).*authenticate success, global_id (\d+)`)

// Request is one request of a client, as testdata/client.py prints it. Its times are in seconds.
type Request struct {
	Kind    string  `json:"what"`
	Start   float64 `json:"began"`
	Took    float64 `json:"took"`
	Failure string  `json:"failure"`
	// Quorum and Mons are the numbers of mons in quorum and in the monmap, and OSDsUp is the number of OSDs that are
	// up.
	Quorum int `json:"quorum"`
	Mons   int `json:"mons"`
	OSDsUp int `json:"osdsUp"`
}

// Clients use a Ceph cluster all the time from a pod. One stays connected; the others are new processes that read the
// mon addresses from Rook's Secret each time.
type Clients struct {
	cluster *CephCluster
	disk    Disk
	end     context.CancelFunc
	done    sync.WaitGroup
	// output is the output of the connected client, and requests has those of the others.
	output   string
	requests []Request
	failed   error
	// hung has the error, with Ceph's log, of each new client that was started again.
	hung []error
	// writers has the IDs of the new clients that have written. reused has those that Ceph has given out again.
	writers map[string]bool
	reused  []string
}

// StartClients starts the clients and waits for their first requests. A new client begins after each interval.
func (c *CephCluster) StartClients(ctx context.Context, st T, d Disk, interval time.Duration) *Clients {
	clients := &Clients{cluster: c, disk: d, writers: map[string]bool{}}
	var requestCtx context.Context
	requestCtx, clients.end = context.WithCancel(ctx)
	clients.done.Go(func() {
		clients.output, clients.failed = c.Shell.Within(connectedTimeout).Run(ctx, nil, "python3", "-c",
			connectedClient, d.Pool, d.Image, stopFile)
	})
	clients.done.Go(func() {
		for n := 0; requestCtx.Err() == nil; n++ {
			next := time.Now().Add(interval)
			clients.requests = append(clients.requests, clients.connectAndWrite(ctx, n))
			time.Sleep(time.Until(next))
		}
	})
	require.NoError(st, Until(ctx, func() error {
		_, err := c.Shell.Run(ctx, nil, "rados", "-p", d.Pool, "stat", "connected")
		return err
	}))
	return clients
}

// connectAndWrite runs one request with a new client. rados has no timeout of its own and can hang, so it gets two
// attempts within MaxPause.
func (c *Clients) connectAndWrite(ctx context.Context, n int) Request {
	started := time.Now()
	err := c.writeWithNewClient(ctx, fmt.Sprintf("write %d", n))
	if exit, ok := errors.AsType[exec.CodeExitError](err); ok && exit.Code == timedOut {
		c.hung = append(c.hung, err)
		err = c.writeWithNewClient(ctx, fmt.Sprintf("write %d again", n))
	}
	r := Request{Kind: "new", Start: float64(started.UnixMilli()) / 1000, Took: time.Since(started).Seconds()}
	if err != nil {
		r.Failure = err.Error()
	}
	return r
}

func (c *Clients) writeWithNewClient(ctx context.Context, text string) error {
	access, err := ReadAccess(ctx, c.cluster.API.Client, c.cluster.Namespace)
	if err != nil {
		return err
	}
	shell := c.cluster.Shell.To(access).Within(MaxPause / 2)
	shell.Flags = " --log-to-stderr=true --debug-monc=10 --debug-objecter=10 --debug-rados=10 --debug-ms=1"
	log, err := shell.Run(ctx, strings.NewReader(text), "sh", "-c", `exec "$@" 2>&1`, "--",
		"rados", "-p", c.disk.Pool, "put", "new-client", "-")
	if err != nil {
		return err
	}
	match := clientID.FindStringSubmatch(log)
	if match == nil {
		return fmt.Errorf("the log of a client has no ID: %s", log)
	}
	id := match[1]
	if c.writers[id] {
		c.reused = append(c.reused, id)
	}
	c.writers[id] = true
	read, err := realceph.ObjectSum(ctx, shell, c.disk.Pool, "new-client")
	if err != nil || read == SumOf([]byte(text)) {
		return err
	}

	return fmt.Errorf("the data read differs from %q, which client %s has written: %s", text, id, log)
}

// Stop stops the clients and returns all their requests.
func (c *Clients) Stop(ctx context.Context, st T) []Request {
	c.end()
	Need(c.cluster.Shell.Run(ctx, nil, "touch", stopFile))(st)
	c.done.Wait()
	require.NoError(st, c.failed)
	for _, err := range c.hung {
		st.Logf("a new client hung and was started again: %v", err)
	}
	require.LessOrEqual(st, len(c.hung), 1, "new clients that hung")
	// See findings/ceph-reuses-client-ids-after-a-mon-is-removed.sh.
	require.Empty(st, c.reused, "IDs that Ceph gave to two clients")
	st.Notef("each of %d new clients had an ID of its own", len(c.writers))
	all := c.requests
	for line := range strings.Lines(c.output) {
		var r Request
		require.NoError(st, json.Unmarshal([]byte(line), &r), line)
		all = append(all, r)
	}
	return all
}

// Slowest returns the number of requests of a kind, the duration of the slowest, and the errors.
func Slowest(all []Request, what string) (times int, took time.Duration, failures []string) {
	for _, r := range all {
		if r.Kind != what {
			continue
		}
		times++
		took = max(took, time.Duration(r.Took*float64(time.Second)))
		if r.Failure != "" {
			failures = append(failures, r.Failure)
		}
	}
	return times, took, failures
}
