// Package monlist reads Rook's mon list and its copies, and decides how to correct them and when Rook has to read the
// list again. Its functions are pure: no client, no clock, no log.
package monlist

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Endpoint is one mon as the mon endpoints list it.
type Endpoint struct {
	ID   string
	Addr netip.AddrPort
}

// String returns the endpoint as Rook writes it: a=10.96.0.1:6789 or a=[fd00::1]:3300.
func (e Endpoint) String() string {
	return e.ID + "=" + e.Addr.String()
}

// maxEndpoints is the length of a list of some hundred mons.
const maxEndpoints = 16 << 10

// errTooLong reports a list that Rook cannot have written. Naming each entry would take a thousand times its size.
var errTooLong = fmt.Errorf("the mon endpoints are longer than %d characters", maxEndpoints)

func isTooLong(data string) bool { return len(data) > maxEndpoints }

// Parse parses the list in EndpointsDataKey. With an error, it also returns the valid entries.
func Parse(data string) ([]Endpoint, error) {
	if isTooLong(data) {
		return nil, errTooLong
	}
	if data == "" {
		return nil, nil
	}
	var endpoints []Endpoint
	var errs []error
	for text := range strings.SplitSeq(data, ",") {
		e, err := parseEndpoint(text)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		endpoints = append(endpoints, e)
	}
	return endpoints, errors.Join(errs...)
}

// validEntries returns the entries of the mon endpoints, which may be nil, without the malformed ones.
func validEntries(endpoints *corev1.ConfigMap) (valid []Endpoint) {
	if endpoints != nil {
		valid, _ = Parse(endpoints.Data[rook.EndpointsDataKey])
	}
	return valid
}

// Listed returns the address of each mon in Rook's mon endpoints, which may be nil, by mon ID. It omits malformed
// entries, which admission has already reported. Like Rook, it uses the last of several entries with the same ID.
func Listed(endpoints *corev1.ConfigMap) map[string]netip.Addr {
	listed := map[string]netip.Addr{}
	for _, e := range validEntries(endpoints) {
		listed[e.ID] = e.Addr.Addr()
	}
	return listed
}

// Addresses returns the addresses and ports in Rook's mon endpoints, which may be nil.
func Addresses(endpoints *corev1.ConfigMap) (addresses []netip.AddrPort) {
	for _, e := range validEntries(endpoints) {
		addresses = append(addresses, e.Addr)
	}
	return addresses
}

// ListedAt returns another mon than "but" that the mon endpoints list at the address, or "".
func ListedAt(endpoints *corev1.ConfigMap, address netip.Addr, but string) string {
	for id, listed := range Listed(endpoints) {
		if id != but && listed == address {
			return id
		}
	}
	return ""
}

// Format writes a list as Rook does.
func Format(endpoints []Endpoint) string {
	texts := make([]string, len(endpoints))
	for i, e := range endpoints {
		texts[i] = e.String()
	}
	return strings.Join(texts, ",")
}

// Correct replaces the wrong addresses of mons whose actual address is known. It returns the corrected list and the
// wrong entries as Rook wrote them. Order, ports and malformed entries stay. The error reports the malformed entries.
func Correct(data string, actual map[string]netip.Addr) (corrected string, wrong []Endpoint, err error) {
	valid, err := Parse(data)
	if len(valid) == 0 {
		return data, nil, err
	}
	texts := strings.Split(data, ",")
	for i, text := range texts {
		e, malformed := parseEndpoint(text)
		if addr, known := actual[e.ID]; malformed == nil && known && addr != e.Addr.Addr() {
			wrong = append(wrong, e)
			texts[i] = Endpoint{ID: e.ID, Addr: netip.AddrPortFrom(addr, e.Addr.Port())}.String()
		}
	}
	return strings.Join(texts, ","), wrong, err
}

func parseEndpoint(text string) (Endpoint, error) {
	id, address, ok := strings.Cut(text, "=")
	// Rook trims nothing, so no mon has an ID with a blank in it.
	if !ok || id == "" || strings.ContainsFunc(id, unicode.IsSpace) {
		return Endpoint{}, fmt.Errorf("mon endpoint %q is not of the form ID=IP:PORT", text)
	}
	addr, err := netip.ParseAddrPort(address)
	if err != nil {
		return Endpoint{}, fmt.Errorf("mon endpoint %q is not of the form ID=IP:PORT: %w", text, err)
	}
	return Endpoint{ID: id, Addr: netip.AddrPortFrom(addr.Addr().Unmap(), addr.Port())}, nil
}

// Summarize reads the mon endpoints, which may be nil. It does not set Stale, which comes from Memory.
func Summarize(endpoints *corev1.ConfigMap) inventory.MonList {
	if endpoints == nil {
		return inventory.MonList{}
	}
	l := inventory.MonList{
		Mons:     len(Listed(endpoints)),
		External: endpoints.Data[rook.EndpointsExternalMons] != "",
	}
	if out := endpoints.Data[rook.EndpointsOutOfQuorum]; out != "" {
		l.OutOfQuorum = strings.Split(out, ",")
	}
	return l
}

// Trim keeps the keys of the mon endpoints that are read.
func Trim(c *corev1.ConfigMap) *corev1.ConfigMap {
	data := map[string]string{}
	for _, key := range []string{
		rook.EndpointsDataKey, rook.EndpointsMaxMonIDKey, rook.EndpointsOutOfQuorum, rook.EndpointsExternalMons,
	} {
		if value, ok := c.Data[key]; ok && !isTooLong(value) {
			data[key] = value
		}
	}
	return &corev1.ConfigMap{ObjectMeta: rook.TrimMeta(c.ObjectMeta), Data: data}
}
