package rbd

import (
	"context"
	"regexp"
	"strconv"
	"strings"
)

// Restrictions are the settings of a volume that ceph-csi keeps in image metadata which Ceph neither mirrors nor
// clones. ops/restrictions.py has their keys. An empty field doesn't restrict anything.
type Restrictions struct {
	// ServiceAccounts has the names of those whose pods may mount the volume, separated by commas. The driver reads it
	// when it attaches the volume, which it also does for a copy, so a copy needs it long before its promotion.
	ServiceAccounts string `json:"serviceAccounts,omitempty"`
	// The limits are per second, and come from a VolumeAttributesClass. Each is a number or "max".
	ReadIOPS   string `json:"readIOPS,omitempty"`
	WriteIOPS  string `json:"writeIOPS,omitempty"`
	ReadBytes  string `json:"readBytes,omitempty"`
	WriteBytes string `json:"writeBytes,omitempty"`
}

// IsZero returns whether nothing is restricted.
func (r Restrictions) IsZero() bool { return r == Restrictions{} }

// Sanitized returns what another image may get of restrictions that can come from a malicious cluster. It never admits
// a ServiceAccount that r doesn't, and leaves out the limits that the driver itself would refuse to store.
func (r Restrictions) Sanitized() Restrictions {
	return Restrictions{
		ServiceAccounts: sanitizeServiceAccounts(r.ServiceAccounts),
		ReadIOPS:        sanitizeLimit(r.ReadIOPS), WriteIOPS: sanitizeLimit(r.WriteIOPS),
		ReadBytes: sanitizeLimit(r.ReadBytes), WriteBytes: sanitizeLimit(r.WriteBytes),
	}
}

const (
	maxServiceAccountsBytes = 8 << 10
	// noServiceAccount is a list that doesn't admit any pod, unlike an empty one.
	noServiceAccount = ","
)

var serviceAccountName = regexp.MustCompile(`^[a-z0-9.-]{1,253}$`)

// sanitizeServiceAccounts keeps the entries that can be the name of a ServiceAccount, because the driver compares each
// one as it is, and that end within maxServiceAccountsBytes.
func sanitizeServiceAccounts(list string) string {
	if list == "" {
		return ""
	}
	var names []string
	end := 0
	for name := range strings.SplitSeq(list, ",") {
		if end += len(name); end <= maxServiceAccountsBytes && serviceAccountName.MatchString(name) {
			names = append(names, name)
		}
		end += len(",")
	}
	if len(names) == 0 {
		return noServiceAccount
	}
	return strings.Join(names, ",")
}

// sanitizeLimit matters because the driver writes a limit into a file of the node's cgroups without checking it again.
func sanitizeLimit(limit string) string {
	if limit == "max" {
		return limit
	}
	number, err := strconv.ParseInt(limit, 10, 64)
	if err != nil || number < 0 {
		return ""
	}
	return strconv.FormatInt(number, 10)
}

// SetRestrictions gives the sanitized restrictions to the image with this ID, which can be a copy or in the trash.
func (p Pool) SetRestrictions(ctx context.Context, imageID string, r Restrictions) error {
	return p.do(ctx, "set_restrictions", imageID, r.Sanitized())
}
