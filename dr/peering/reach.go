package peering

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

//go:embed reach.py
var reachScript string

// reachTimeout gives reach.py enough time even if a thousand OSDs don't answer.
const reachTimeout = 3 * time.Minute

// reachRequest is the input of reach.py. It contains the key, so it is passed through stdin.
type reachRequest struct {
	FSID    string `json:"fsid"`
	MonHost string `json:"monHost"`
	User    string `json:"user"`
	// Key is empty if it hasn't been issued yet, and then the login isn't tested.
	Key string `json:"key"`
	// Addresses have the form HOST:PORT.
	Addresses []string `json:"addresses"`
}

// reachResult is the output of reach.py.
type reachResult struct {
	// Login is the reason why the mons didn't accept the token, or empty. Failures has the error for each address at
	// which no Ceph daemon answered.
	Login    string            `json:"login"`
	Failures map[string]string `json:"failures"`
}

// UnreachableError means that an rbd-mirror pod couldn't reach its peer's daemons or log in to its peer.
type UnreachableError struct{ error }

// addressList is the form in which Ceph's JSON output lists the addresses of a daemon. Clients use the first entry.
type addressList struct {
	Entries []struct {
		Address string `json:"addr"`
	} `json:"addrvec"`
}

// daemonAddresses returns the advertised addresses of the mons and running OSDs that the importer has to reach, each
// with a name for messages.
func (t IssuedToken) daemonAddresses(ctx context.Context) (map[string]string, error) {
	var found struct {
		OSDs []struct {
			ID        int         `json:"osd"`
			Up        int         `json:"up"`
			Addresses addressList `json:"public_addrs"`
		} `json:"osds"`
	}
	if err := t.Issuer.Toolbox.decode(ctx, &found, "ceph", "osd", "dump", "--format=json"); err != nil {
		return nil, fmt.Errorf("read the addresses of the daemons in %s: %w", t.Issuer.Name, err)
	}
	names := map[string]string{}
	for _, mon := range t.globalMons {
		names[mon.String()] = "a mon"
	}
	for _, osd := range found.OSDs {
		if osd.Up != 0 && len(osd.Addresses.Entries) > 0 {
			names[osd.Addresses.Entries[0].Address] = fmt.Sprint("osd.", osd.ID)
		}
	}
	return names, nil
}

// CheckReach tests, from each ready rbd-mirror pod of the importer, that the issuer's daemons answer and accept the
// token. Unlike the probe command, it doesn't need the rook-clusterset image. It returns an UnreachableError if the
// test fails, and an obstacle.PendingError while none of the pods is ready.
func (l *Link) CheckReach(ctx context.Context) error {
	names, err := l.issued.daemonAddresses(ctx)
	if err != nil {
		return err
	}
	token := l.issued.Token
	request := reachRequest{
		FSID: token.field(fsidField), MonHost: token.field(monHostField), User: token.user(),
		Addresses: slices.Sorted(maps.Keys(names)),
	}
	if key := token.field(keyField); key != missingKey {
		request.Key = key
	}
	input, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("encode the addresses of %s: %w", l.issued.Issuer.Name, err)
	}
	pods, err := l.importer.rbdMirror().Pods(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(pods, rook.IsPodServing) {
		return obstacle.Pending("no pod of rbd-mirror in %s is ready", l.importer.Name)
	}
	for _, pod := range pods {
		if !rook.IsPodServing(pod) {
			continue
		}
		var result reachResult
		out, err := l.importer.Exec(toolbox.WithRequestTimeout(ctx, reachTimeout), pod, input,
			"python3", "-c", reachScript)
		if err == nil {
			err = json.Unmarshal(out, &result)
		}
		if err != nil {
			return fmt.Errorf("test the connections from pod %s in %s: %w", pod.Name, l.importer.Name, err)
		}
		if problem := result.problem(names); problem != "" {
			return UnreachableError{fmt.Errorf("pod %s in %s can't use the Ceph cluster in %s: %s",
				pod.Name, l.importer.Name, l.issued.Issuer.Name, problem)}
		}
	}
	return nil
}

// problem describes why the test failed, or returns "" if it passed.
func (r reachResult) problem(names map[string]string) string {
	if len(r.Failures) > 0 {
		first := slices.Min(slices.Collect(maps.Keys(r.Failures)))
		return fmt.Sprintf("%d of its %d addresses don't answer, such as %s at %s (%s)", len(r.Failures), len(names),
			names[first], first, reason.Foreign(r.Failures[first]))
	}
	if r.Login != "" {
		return "the mons at its addresses don't accept its token (" + reason.Foreign(r.Login) + ")"
	}
	return ""
}
