package rbd

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// The options that govern how a client in another cluster reads from this one. It gets them from this cluster's mons.
const (
	// ClientModeOption lists the modes that a client offers to the OSDs, which take the first one that they allow.
	ClientModeOption = "ms_client_mode"
	// IdleTimeoutOption is the number of seconds after which a client drops a silent connection.
	IdleTimeoutOption = "ms_connection_idle_timeout"
	// ConcurrencyOption is the number of objects that rbd-mirror reads at a time for each image.
	ConcurrencyOption = "rbd_concurrent_management_ops"
)

// These options list the modes that the daemons allow their clients.
const (
	osdModeOption = "ms_service_mode"
	monModeOption = "ms_mon_service_mode"
)

// The values of the options for modes.
const (
	// SecureMode is the mode of msgr2 that encrypts.
	SecureMode = "secure"
	// DefaultModes is Ceph's default, with which a client only encrypts if the OSD insists.
	DefaultModes = clearMode + " " + SecureMode
	clearMode    = "crc"
)

// RemoteVariable is an environment variable that makes the script encrypt its connections wherever the OSDs allow that.
const RemoteVariable = "ROOK_CLUSTERSET_CEPH_IS_REMOTE"

// Transport is what decides how clients connect to the daemons of a Ceph cluster.
type Transport struct {
	// Config has the entries of the configuration database for the options above.
	Config  []ConfigEntry `json:"config"`
	Daemons []Daemon      `json:"daemons"`
}

// ConfigEntry is an entry in the output of ceph config dump.
type ConfigEntry struct {
	Section string `json:"section"`
	// Mask limits the entry to some hosts or devices, such as class:hdd.
	Mask  string `json:"mask"`
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Daemon is a mon or an OSD.
type Daemon struct {
	// Name has the form osd.0.
	Name         string `json:"name"`
	HasOnlyMsgr1 bool   `json:"hasOnlyMsgr1"`
	// RunningModes are the modes that the daemon allows at present, or empty if they are unknown.
	RunningModes string `json:"runningModes"`
}

// ReadTransport returns the Transport of a Ceph cluster without any RunningModes, which a key with ReaderCaps can do.
func ReadTransport(ctx context.Context, call Caller) (Transport, error) {
	return readTransport(ctx, call, false)
}

// InspectTransport is like ReadTransport, but also finds the modes that come from a daemon's configuration file. It
// needs Ceph's admin, and a request for each daemon.
func InspectTransport(ctx context.Context, call Caller) (Transport, error) {
	return readTransport(ctx, call, true)
}

func readTransport(ctx context.Context, call Caller, asksDaemons bool) (Transport, error) {
	options := []string{ClientModeOption, IdleTimeoutOption, ConcurrencyOption, osdModeOption, monModeOption}
	return ask[Transport](ctx, Pool{Call: call}, "transport", options, asksDaemons)
}

// Settings returns the entries for an option that can apply to a user or a daemon, the most specific one first. There
// is only more than one if some have a mask.
func (t Transport) Settings(name, option string) (found []ConfigEntry) {
	for _, section := range sectionsOf(name) {
		isDecided := false
		for _, e := range t.Config {
			if e.Section == section && e.Name == option {
				found = append(found, e)
				isDecided = isDecided || e.Mask == ""
			}
		}
		if isDecided {
			break
		}
	}
	return found
}

// sectionsOf returns the sections that apply to a name such as client.a.b, which are client.a.b, client.a, client and
// global.
func sectionsOf(name string) []string {
	var sections []string
	for hasParent := true; hasParent; name, _, hasParent = strings.CutLast(name, ".") {
		sections = append(sections, name)
	}
	return append(sections, "global")
}

// OwnClientModes returns the value of ClientModeOption that is set for this very user, or "".
func (t Transport) OwnClientModes(user string) string {
	for _, e := range t.Settings(user, ClientModeOption) {
		if e.Section == user && e.Mask == "" {
			return e.Value
		}
	}
	return ""
}

func hasMode(modes, mode string) bool {
	return slices.Contains(strings.FieldsFunc(modes, func(r rune) bool { return strings.ContainsRune(";,= \t", r) }),
		mode)
}

// AllowsClearText returns whether a list of modes has the one that doesn't encrypt.
func AllowsClearText(modes string) bool { return hasMode(modes, clearMode) }

// possibleModes returns each list of modes that the daemon may have, now or after its next restart.
func (t Transport) possibleModes(d Daemon) (lists []string) {
	option := osdModeOption
	if !d.isOSD() {
		option = monModeOption
	}
	settings := t.Settings(d.Name, option)
	for _, e := range settings {
		lists = append(lists, e.Value)
	}
	if !slices.ContainsFunc(settings, func(e ConfigEntry) bool { return e.Mask == "" }) {
		lists = append(lists, DefaultModes)
	}
	if d.RunningModes != "" {
		lists = append(lists, d.RunningModes)
	}
	return lists
}

func (d Daemon) isOSD() bool { return strings.HasPrefix(d.Name, "osd.") }

// Obstacle describes the first daemon that doesn't allow encryption, or returns "" if they all do. Ceph reports neither
// case as an error: a client that demands encryption uses clear text with msgr1, and waits forever for an OSD that
// only allows crc (seen with Ceph 20.2.4).
func (t Transport) Obstacle() string {
	for _, d := range t.Daemons {
		if d.HasOnlyMsgr1 {
			return d.Name + " only speaks msgr1"
		}
		if slices.ContainsFunc(t.possibleModes(d), func(modes string) bool { return !hasMode(modes, SecureMode) }) {
			return fmt.Sprintf("%s doesn't allow the %s mode", d.Name, SecureMode)
		}
	}
	return ""
}

// EnforcesEncryption returns whether no OSD accepts clear text from any client, as with Rook's own encryption.
func (t Transport) EnforcesEncryption() bool {
	return !slices.ContainsFunc(t.Daemons, func(d Daemon) bool {
		return d.isOSD() && (d.HasOnlyMsgr1 || slices.ContainsFunc(t.possibleModes(d), AllowsClearText))
	})
}

// Encrypts returns whether everything that the user reads is encrypted. A value in a wider section isn't enough,
// because it says nothing about connections that were open before. connect only gives a user the value SecureMode when
// it has none of those.
func (t Transport) Encrypts(user string) bool {
	return t.Obstacle() == "" && (t.EnforcesEncryption() || t.OwnClientModes(user) == SecureMode)
}

// IsOptedOut returns whether an admin has allowed clear text for this very user. A value in a wider section isn't a
// decision about the link between the sites.
func (t Transport) IsOptedOut(user string) bool { return AllowsClearText(t.OwnClientModes(user)) }
