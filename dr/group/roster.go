package group

import (
	"crypto/sha256"
	"encoding/base64"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Roster lists the members of a set. Each snapshot of the set carries it, so it only has a short hash of each
// POOL/NAME. If two hashes collide, a set can be taken for incomplete, but never for complete.
type Roster string

// NewRoster returns the roster of these volumes.
func NewRoster(members []volume.Location) Roster {
	var hashes []string
	for _, member := range members {
		hashes = append(hashes, hashOf(member))
	}
	return Roster(strings.Join(hashes, ","))
}

func (r Roster) has(l volume.Location) bool { return strings.Contains(string(r), hashOf(l)) }

func hashOf(l volume.Location) string {
	sum := sha256.Sum256([]byte(l.PoolName + "/" + l.ImageName))
	return base64.RawURLEncoding.EncodeToString(sum[:])[:6]
}
