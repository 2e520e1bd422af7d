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
)

//go:embed reach.py
var reachScript string

// reachTimeout is enough for a thousand OSDs that don't answer.
const reachTimeout = 3 * time.Minute

// reachRequest is the input of the script, which has the key.
type reachRequest struct {
	FSID    string `json:"fsid"`
	MonHost string `json:"monHost"`
	User    string `json:"user"`
	Key     string `json:"key"`
	// Addresses have the form HOST:PORT.
	Addresses []string `json:"addresses"`
}

type reachResult struct {
	// Login says why the mons didn't accept the token, and Failures why a daemon didn't answer at an address.
	Login    string            `json:"login"`
	Failures map[string]string `json:"failures"`
}

// UnreachableError means that a mirror daemon couldn't use its peer.
type UnreachableError struct{ error }

// addressList is the address of a daemon in Ceph's JSON. Clients use the first entry.
type addressList struct {
	Entries []struct {
		Address string `json:"addr"`
	} `json:"addrvec"`
}

// daemonAddresses returns the name of each daemon that the importer has to reach, by the address that it advertises.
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

// CheckReach tests from each pod of the importer's mirror daemon that the issuer accepts the token, and that its
// daemons answer. Unlike the command probe, this needs no image of rook-clusterset. It returns an UnreachableError if
// the test fails, and a PendingError while no such pod is ready.
func (l *Link) CheckReach(ctx context.Context) error {
	names, err := l.issued.daemonAddresses(ctx)
	if err != nil {
		return err
	}
	token := l.issued.Token
	request := reachRequest{
		FSID: token.field(fsidField), MonHost: token.field(monHostField), Key: token.field(keyField),
		User: l.peerUser(), Addresses: slices.Sorted(maps.Keys(names)),
	}
	input, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("encode the addresses of %s: %w", l.issued.Issuer.Name, err)
	}
	pods, err := l.importer.rbdMirror().Pods(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(pods, toolbox.IsReady) {
		return obstacle.Pending("no pod of rbd-mirror in %s is ready", l.importer.Name)
	}
	for _, pod := range pods {
		if !toolbox.IsReady(pod) {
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

// problem returns "" if the test has passed.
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
