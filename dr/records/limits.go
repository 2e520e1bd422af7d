package records

import (
	"encoding/json"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// The records of the volume agents describe the PVCs of all namespaces, and one request has to be able to read them.
// This file keeps the PVCs of one namespace from making them too large for that.

const (
	// maxObjectBytes is the limit of rbd.Pool.WholeOmap. The two totals below leave room for the other tables.
	maxObjectBytes = 32 << 20

	maxRecordBytes    = 128 << 10
	maxAllImagesBytes = 24 << 20

	maxClaimBytes           = 16 << 10
	maxLabelBytes           = 2 << 10
	maxNamespaceClaimsBytes = 256 << 10
	maxAllClaimsBytes       = 4 << 20
)

// noRoomProblem is the Problem of an image whose record has lost its PersistentVolume.
const noRoomProblem = "the pool's records have no room for the description of its PVC, so its standby isn't created " +
	"or updated. Give the PVCs of its namespace fewer labels and annotations, or move some of them to another pool"

// Fit returns the omap of Images or PeerImages within the limits. An image whose record doesn't fit loses its
// PersistentVolume, and gets a problem instead. The PVCs that don't fit into MissingClaims are only counted.
func Fit(stored Omap) Omap {
	fitted := Omap{}
	for key, text := range stored {
		if text = limitRecord(key, text); text != "" {
			fitted[key] = text
		}
	}
	fitImages(fitted)
	fitClaims(fitted)
	return fitted
}

// limitRecord shortens a record that an earlier release has written. It returns "" if that isn't possible.
func limitRecord(key, text string) string {
	switch {
	case strings.HasPrefix(key, MissingClaims.Prefix) && len(text) > maxLabelBytes:
		record, isValid := MissingClaims.decode(text)
		if text = pvc.Encode(record.limited()); !isValid || len(text) > maxClaimBytes {
			return ""
		}
	case strings.HasPrefix(key, Images.Prefix) && len(text) > maxRecordBytes:
		record, isValid := Images.decode(text)
		if !isValid {
			return ""
		}
		if text = pvc.Encode(record.Limited()); len(text) > maxRecordBytes {
			text = pvc.Encode(record.withoutPV())
		}
	}
	if len(text) > maxRecordBytes {
		return ""
	}
	return text
}

func shorten(messages ...*string) {
	for _, message := range messages {
		*message = reason.Shorten(*message, reason.MaxDetail)
	}
}

// Limited returns the record with its messages shortened, because they can quote what users have written.
func (r Image) Limited() Image {
	shorten(&r.Problem, &r.RepairProblem, &r.PointsProblem, &r.Group.Annotation, &r.Group.Refusal, &r.Group.Skipped)
	return r
}

// Limited is like Image.Limited.
func (h Heartbeat) Limited() Heartbeat {
	shorten(&h.GuardProblem, &h.PeerProblem)
	return h
}

func (c Claim) limited() Claim {
	shorten(&c.Refusal, &c.ManagedBy)
	if len(pvc.Encode(c.Labels)) > maxLabelBytes {
		c.Labels, c.LacksLabels = nil, true
	}
	return c
}

func (r Image) withoutPV() Image {
	r.PV, r.Problem, r.IsUnknown = nil, noRoomProblem, false
	return r.Limited()
}

func (o Omap) size() (bytes int) {
	for key, text := range o {
		bytes += len(key) + len(text)
	}
	return bytes
}

func fitImages(all Omap) {
	images := Images.Part(all)
	if images.size() <= maxAllImagesBytes {
		return
	}
	// A record that loses its PersistentVolume still takes room, so only what can be given up is shared.
	room, reduced := maxAllImagesBytes, Omap{}
	var entries []Entry
	for key, text := range images {
		record, _ := Images.decode(text)
		var pv corev1.PersistentVolume
		if json.Unmarshal(record.PV, &pv) == nil {
			reduced[key] = pvc.Encode(record.withoutPV())
			saving := max(0, len(text)-len(reduced[key]))
			entries = append(entries, Entry{Namespace: pvc.FormerClaim(&pv).Namespace, Key: key, Bytes: saving})
			room += saving
		}
		room -= len(key) + len(text)
	}
	for _, e := range Surplus(entries, room, room) {
		all[e.Key] = reduced[e.Key]
	}
}

func fitClaims(all Omap) {
	claims := MissingClaims.Part(all)
	if claims.size() <= maxNamespaceClaimsBytes {
		return
	}
	maps.DeleteFunc(claims, func(key, _ string) bool { return strings.HasSuffix(key, "/"+unlistedName) })
	var entries []Entry
	for key, text := range claims {
		namespace, _, _ := strings.Cut(strings.TrimPrefix(key, MissingClaims.Prefix), "/")
		// A PVC without an image has no data yet, or is on other storage.
		record, _ := MissingClaims.decode(text)
		entries = append(entries,
			Entry{Namespace: namespace, Key: key, Bytes: len(key) + len(text), IsMinor: record.Image == ""})
	}
	counts := map[string]int{}
	for _, e := range Surplus(entries, maxAllClaimsBytes, maxNamespaceClaimsBytes) {
		delete(all, e.Key)
		counts[e.Namespace]++
	}
	for namespace, count := range counts {
		key := namespace + "/" + unlistedName
		MissingClaims.Set(all, key, Claim{Unlisted: MissingClaims.Lookup(all, key).Unlisted + count})
	}
}
