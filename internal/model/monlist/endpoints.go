// Package monlist parses Rook's mon list (the rook-ceph-mon-endpoints ConfigMap) and its copies, and decides how to
// correct them and when Rook has to reload the list. It only has pure functions, so reading and writing these objects
// belongs in the webhook and the leader's controllers.
package monlist

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Endpoint is one entry of the mon list.
type Endpoint struct {
	ID   string
	Addr netip.AddrPort
}

// String returns the endpoint as Rook writes it: a=10.96.0.1:6789 or a=[fd00::1]:3300.
func (e Endpoint) String() string {
	return e.ID + "=" + e.Addr.String()
}

// maxEndpoints is the maximum length of a list in bytes, which is enough for several hundred mons.
const maxEndpoints = 16 << 10

// errTooLong is the error for a list that is too long to come from Rook. We don't parse such a list, because an error
// for each of its entries could take a thousand times as much memory as the list.
var errTooLong = fmt.Errorf("the mon endpoints are longer than %d characters", maxEndpoints)

func isTooLong(data string) bool { return len(data) > maxEndpoints }

var spacedSign = regexp.MustCompile(`[\s\pZ]*([=:.\[\]])[\s\pZ]*`)

// items splits one of the lists in Rook's ConfigMap as a person may have saved it: with quotes, with line breaks, or
// with white space around any sign.
func items(list string) []string {
	return strings.FieldsFunc(spacedSign.ReplaceAllString(list, "$1"), func(r rune) bool {
		return strings.ContainsRune(`,"'`, r) || unicode.IsSpace(r) || unicode.Is(unicode.Cf, r)
	})
}

// Parse parses the value of rook.EndpointsDataKey. If some entries are malformed, it returns the valid ones together
// with an error.
func Parse(data string) ([]Endpoint, error) {
	if isTooLong(data) {
		return nil, errTooLong
	}
	texts := items(data)
	if len(texts) == 0 && data != "" {
		return nil, errors.New("the mon endpoints only consist of separators")
	}
	var endpoints []Endpoint
	var errs []error
	for _, text := range texts {
		e, err := parseEndpoint(text)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		endpoints = append(endpoints, e)
	}
	return endpoints, errors.Join(errs...)
}

// validEntries returns the well-formed entries of the ConfigMap, which may be nil.
func validEntries(endpoints *corev1.ConfigMap) (valid []Endpoint) {
	if endpoints != nil {
		valid, _ = Parse(endpoints.Data[rook.EndpointsDataKey])
	}
	return valid
}

// Listed returns the address of each mon in the ConfigMap, by mon ID. The ConfigMap may be nil. Malformed entries are
// left out, because the webhook has already warned about them. If an ID appears more than once, the last entry wins, as
// it does in Rook.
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

// ListedAt returns the ID of a mon other than except that is listed at the address, or "" if there is no such mon.
func ListedAt(endpoints *corev1.ConfigMap, address netip.Addr, except string) string {
	for id, listed := range Listed(endpoints) {
		if id != except && listed == address {
			return id
		}
	}
	return ""
}

// Format returns the list in the format that Rook writes.
func Format(endpoints []Endpoint) string {
	texts := make([]string, len(endpoints))
	for i, e := range endpoints {
		texts[i] = e.String()
	}
	return strings.Join(texts, ",")
}

// Correct replaces the address of each mon in the list with its actual one, if that is known. It returns the corrected
// list, and the wrong entries as they were written. The order, the ports and malformed entries are preserved, and the
// error describes the malformed entries. White space and quotes are removed, because Rook can't read them.
func Correct(data string, actual map[string]netip.Addr) (corrected string, wrong []Endpoint, err error) {
	valid, err := Parse(data)
	if len(valid) == 0 {
		return data, nil, err
	}
	texts := items(data)
	for i, text := range texts {
		e, malformed := parseEndpoint(text)
		if addr, known := actual[e.ID]; malformed == nil && known && addr != e.Addr.Addr() {
			wrong = append(wrong, e)
			texts[i] = Endpoint{ID: e.ID, Addr: netip.AddrPortFrom(addr, e.Addr.Port())}.String()
		}
	}
	if err != nil && len(wrong) == 0 {
		// The white space may be inside of a malformed entry, which a comma would only make harder to recognize.
		return data, nil, err
	}
	return strings.Join(texts, ","), wrong, err
}

func parseEndpoint(text string) (Endpoint, error) {
	id, address, ok := strings.Cut(text, "=")
	if !ok || id == "" {
		return Endpoint{}, fmt.Errorf("mon endpoint %q is not of the form ID=IP:PORT", text)
	}
	addr, err := netip.ParseAddrPort(address)
	if err != nil {
		return Endpoint{}, fmt.Errorf("mon endpoint %q is not of the form ID=IP:PORT: %w", text, err)
	}
	return Endpoint{ID: id, Addr: netip.AddrPortFrom(addr.Addr().Unmap(), addr.Port())}, nil
}

// Summarize returns what the ConfigMap says apart from the addresses. The ConfigMap may be nil. The caller has to set
// Stale from the RookMemory.
func Summarize(endpoints *corev1.ConfigMap) inventory.MonList {
	if endpoints == nil {
		return inventory.MonList{}
	}
	l := inventory.MonList{
		Mons:     len(Listed(endpoints)),
		External: len(items(endpoints.Data[rook.EndpointsExternalMons])) > 0,
	}
	if out := items(endpoints.Data[rook.EndpointsOutOfQuorum]); len(out) > 0 {
		l.OutOfQuorum = out
	}
	data := endpoints.Data[rook.EndpointsDataKey]
	if _, err := Parse(data); err != nil {
		l.Malformed = reason.Shorten(reason.Foreign(err.Error()), reason.MaxDetail)
	} else if strings.Join(items(data), ",") != data {
		l.Malformed = fmt.Sprintf("%q has white space, quotes or empty entries", reason.Shorten(data, reason.MaxDetail))
	}
	return l
}

// Trim returns a copy of the ConfigMap for the caches, with only the keys that we read.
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
