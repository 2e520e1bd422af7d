package measure

import (
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
)

// Usage is the CPU time and the memory of a process.
type Usage struct {
	CPU               time.Duration
	Resident, Highest int64
}

// UsageOf reads the usage of a replica from /proc.
func UsageOf(replica *controlplane.Replica) (Usage, error) {
	proc, err := procfs.NewProc(replica.PID())
	if err != nil {
		return Usage{}, fmt.Errorf("find the process of a replica: %w", err)
	}
	stat, statErr := proc.Stat()
	status, statusErr := proc.NewStatus()
	if err := errors.Join(statErr, statusErr); err != nil {
		return Usage{}, fmt.Errorf("read the usage of a replica: %w", err)
	}
	cpu := time.Duration(stat.CPUTime() * float64(time.Second)).Round(time.Millisecond)
	return Usage{CPU: cpu, Resident: int64(status.VmRSS), Highest: int64(status.VmHWM)}, nil
}

// ElectedMetric is 1 on the leader.
const ElectedMetric = `leader_election_master_status{name="rook-clusterset-exporter"} 1`

// Elected waits until one of two replicas leads, and returns the leader first.
func Elected(ctx context.Context, replicas []*controlplane.Replica) ([]*controlplane.Replica, error) {
	if len(replicas) != 2 {
		return nil, fmt.Errorf("%d replicas run, not 2", len(replicas))
	}
	var found []*controlplane.Replica
	err := Until(ctx, time.Second, func() (bool, error) {
		for i, replica := range replicas {
			text, err := replica.Metrics(ctx)
			if err != nil {
				return false, err
			}
			if strings.Contains(text, ElectedMetric) {
				found = []*controlplane.Replica{replica, replicas[1-i]}
				return true, nil
			}
		}
		return false, nil
	})
	return found, err
}

var admissions = regexp.MustCompile(`(?m)^rook_clusterset_admissions_total\{.*\} (\S+)$`)

// Admissions returns the number of requests that the webhooks of the replicas have answered. It must not be zero.
func Admissions(ctx context.Context, replicas ...*controlplane.Replica) (count float64, err error) {
	for _, replica := range replicas {
		text, err := replica.Metrics(ctx)
		if err != nil {
			return 0, err
		}
		for _, found := range admissions.FindAllStringSubmatch(text, -1) {
			value, _ := strconv.ParseFloat(found[1], 64)
			count += value
		}
	}
	if count == 0 {
		return 0, fmt.Errorf("the replicas have answered no request, or have no metric that matches %s", admissions)
	}
	return count, nil
}

const (
	idlePeriod = 3 * time.Second
	maxIdleCPU = 60 * time.Millisecond
)

// WaitIdle waits until all replicas have used less than 2 % of a CPU for three seconds, then for the given time, and
// returns their usage. Resident is the lowest value in that time, because a periodic reconcile raises it for seconds.
// Highest includes these peaks.
func WaitIdle(ctx context.Context, settle time.Duration, replicas ...*controlplane.Replica) ([]Usage, error) {
	before := make([]Usage, len(replicas))
	err := Until(ctx, idlePeriod, func() (bool, error) {
		now, err := usagesOf(replicas)
		idle := err == nil
		for i, u := range now {
			idle = idle && u.CPU-before[i].CPU <= maxIdleCPU
		}
		before = now
		return idle, err
	})
	if err != nil {
		return nil, err
	}
	end := time.Now().Add(settle)
	err = Until(ctx, time.Second, func() (bool, error) {
		now, err := usagesOf(replicas)
		for i, u := range now {
			u.Resident = min(u.Resident, before[i].Resident)
			before[i] = u
		}
		return !time.Now().Before(end), err
	})
	return before, err
}

// heapSamples is how many collections LiveHeaps runs. It takes two to empty a sync.Pool, and a reconcile that happens
// to run keeps its objects alive during one of them.
const heapSamples = 5

// LiveHeaps returns how many bytes each replica keeps reachable. Unlike resident memory, that doesn't depend on when
// the last garbage collection ran, or on how much memory Go has returned to the system since.
func LiveHeaps(ctx context.Context, replicas ...*controlplane.Replica) ([]int64, error) {
	lowest := slices.Repeat([]int64{math.MaxInt64}, len(replicas))
	taken := 0
	err := Until(ctx, time.Second, func() (bool, error) {
		for i, replica := range replicas {
			heap, err := replica.CollectGarbage(ctx)
			if err != nil {
				return false, err
			}
			lowest[i] = min(lowest[i], heap)
		}
		taken++
		return taken == heapSamples, nil
	})
	return lowest, err
}

func usagesOf(replicas []*controlplane.Replica) ([]Usage, error) {
	usages := make([]Usage, len(replicas))
	for i, replica := range replicas {
		var err error
		if usages[i], err = UsageOf(replica); err != nil {
			return nil, err
		}
	}
	return usages, nil
}
