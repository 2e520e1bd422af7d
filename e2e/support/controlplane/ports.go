package controlplane

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
)

// The kernel does not use these ports for outgoing connections, which could otherwise take a port before the process
// listens.
const (
	lowestPort  = 15000
	highestPort = 32000
)

// usedPorts has all returned ports, because their processes may not listen yet.
var usedPorts sync.Map

// FreePort returns a free port on loopback. It never returns a port twice.
func FreePort(ctx context.Context) (int, error) {
	var last error
	for range 100 {
		port := lowestPort + rand.N(highestPort-lowestPort)
		if _, used := usedPorts.LoadOrStore(port, true); used {
			continue
		}
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", loopback(port))
		if err == nil {
			return port, listener.Close()
		}
		last = err
	}
	return 0, fmt.Errorf("find a free port: %w", last)
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
