package peering

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// These are the JSON fields of a token that this package uses.
const (
	fsidField     = "fsid"
	keyField      = "key"
	monHostField  = "mon_host"
	clientIDField = "client_id"
)

// missingKey takes the place of a key that hasn't been issued yet.
const missingKey = "not issued"

// Token is a bootstrap peer token: the fsid, the mon addresses and the CephX user and key with which rbd-mirror
// connects to another Ceph cluster. It keeps unknown fields, so that they survive when the token is copied.
type Token struct {
	fields map[string]any
}

// ParseToken decodes a token, which is a JSON object in base64. Its errors never quote any part of the token.
func ParseToken(text []byte) (Token, error) {
	decoded, err := base64.StdEncoding.DecodeString(strings.TrimSpace(string(text)))
	if err != nil {
		return Token{}, errors.New("the token is not base64")
	}
	var t Token
	if json.Unmarshal(decoded, &t.fields) != nil || t.fields == nil {
		return Token{}, errors.New("the token is not a JSON object")
	}
	return t, nil
}

// partialToken returns a token that only has a key and mons. That is enough to compare a stored key and stored mons
// with a current token.
func partialToken(key, monHost string) Token {
	return Token{map[string]any{keyField: key, monHostField: monHost}}
}

// Format implements fmt.Formatter, so that the key isn't printed with any formatting verb.
func (t Token) Format(out fmt.State, _ rune) { fmt.Fprintf(out, "token with the mons %v", t.mons()) }

func (t Token) field(name string) string {
	text, _ := t.fields[name].(string)
	return text
}

// user returns Ceph's name for the user in the token.
func (t Token) user() string { return "client." + t.field(clientIDField) }

// with returns a copy of the token in which one field has a new value.
func (t Token) with(name, value string) Token {
	fields := maps.Clone(t.fields)
	fields[name] = value
	return Token{fields}
}

// WithMonHost returns a copy of the token with other mon addresses, given in the format of Ceph's mon_host option.
func (t Token) WithMonHost(monHost string) Token { return t.with(monHostField, monHost) }

func (t Token) encode() []byte {
	// Values that were decoded from JSON can be encoded again.
	text, _ := json.Marshal(t.fields)
	return base64.StdEncoding.AppendEncode(nil, text)
}

func (t Token) mons() []netip.AddrPort { return peertoken.MonsOf(t.field(monHostField)) }

// Outdated describes how a stored token differs from the current one, in a phrase such as "an old key". It returns ""
// if both have the same key and the same mons, in any order and format.
func (t Token) Outdated(current Token) string {
	var found []string
	if old := monsNotIn(t.mons(), current.mons()); len(old) > 0 {
		found = append(found, "old mons ("+strings.Join(old, ", ")+")")
	} else if missing := monsNotIn(current.mons(), t.mons()); len(missing) > 0 {
		found = append(found, "too few mons (without "+strings.Join(missing, ", ")+")")
	}
	switch {
	case t.field(keyField) == current.field(keyField):
	case t.user() == rbd.SharedPeerUser:
		found = append(found, "Rook's key for all pools")
	default:
		found = append(found, "an old key")
	}
	return strings.Join(found, " and ")
}

// monsNotIn returns the IP addresses of the mons that are missing from the other list. One matching port is enough,
// because Rook lists only one of a mon's two ports whereas Ceph lists both.
func monsNotIn(mons, other []netip.AddrPort) (addresses []string) {
	for _, mon := range mons {
		isShared := func(m netip.AddrPort) bool { return m.Addr() == mon.Addr() && slices.Contains(other, m) }
		if !slices.ContainsFunc(mons, isShared) {
			addresses = append(addresses, mon.Addr().String())
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}
