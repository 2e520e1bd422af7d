package settings

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Namespace holds the settings of one namespace. The zero value has the defaults.
type Namespace struct {
	Enabled bool
	// Disabled is true if the enabled label is false, as opposed to missing.
	Disabled bool
	// Rollback is true if all daemons have to leave their global IPs.
	Rollback bool
	// Types are the types of daemons that get global IPs in addition to mons and OSDs.
	Types []rook.Type
	// MigrationOff is true if the admin has suspended the migration, so that no new step may begin.
	MigrationOff bool
	// MonMethod is the migration method for the mons, or empty if the admin hasn't chosen one.
	MonMethod string
	// OSDMethod is the value of v1alpha1.OSDMigrationLabel, or empty.
	OSDMethod string
	// IgnoredNodes are the names of the nodes that the migration of the mons doesn't wait for.
	IgnoredNodes []string
	Services     ServiceMetadata
	// CIDR and SourceRanges are the unparsed values of their annotations. The provider validates them, because that
	// depends on the rest of the cluster.
	CIDR, SourceRanges string
	// Mistakes describes each key that is unknown, has an invalid value or is in the wrong place, together with the
	// remedy. Such a key leaves its field at the default, which can be the opposite of what the admin meant. So as long
	// as there is a mistake, no migration step begins, no daemon loses its global IP, and no Service is opened to more
	// clients.
	Mistakes []string
	// ServicesInDoubt is true if one of the mistakes may affect the Services, for example their source ranges.
	ServicesInDoubt bool
}

// HasMistake reports whether the other fields may differ from what the admin meant.
func (s Namespace) HasMistake() bool { return len(s.Mistakes) > 0 }

// Problem returns the mistakes as reason.SettingInvalid, or an empty Reason.
func (s Namespace) Problem() reason.Reason {
	if !s.HasMistake() {
		return reason.Reason{}
	}
	detail := reason.Shorten(strings.Join(s.Mistakes, "; "), reason.MaxDetail)
	return reason.Reason{Code: reason.SettingInvalid, Detail: detail}
}

// Read returns the settings of a Namespace.
func Read(namespace metav1.Object) Namespace {
	var s Namespace
	for _, e := range entries(namespace) {
		if err := e.readInto(&s); err != nil {
			s.addMistake(e, fmt.Sprintf("%s %s of namespace %s %v", e.place, e.name, namespace.GetName(), err))
		}
	}
	return s
}

// AddCluster adds a mistake for each of our keys that is set on the CephCluster, because they only work on the
// Namespace.
func (s *Namespace) AddCluster(cluster metav1.Object) {
	for _, e := range entries(cluster) {
		s.addMistake(e,
			fmt.Sprintf("%s %s of CephCluster %s has no effect there: remove it, and set it on the namespace",
				e.place, e.name, cluster.GetName()))
	}
}

func (s *Namespace) addMistake(e entry, text string) {
	s.Mistakes = append(s.Mistakes, text)
	// All settings for the Services are annotations, and an unknown key may be a mistyped one of them.
	s.ServicesInDoubt = s.ServicesInDoubt || e.key == nil || e.key.Place == Annotation
}

// TrimMetadata returns the labels and annotations that Read and AddCluster need, for the caches. It limits their size,
// but a value that was too long is still too long afterwards, so that Read reports it.
func TrimMetadata(object metav1.Object) (labels, annotations map[string]string) {
	kept := map[Place]map[string]string{}
	for _, e := range entries(object) {
		if kept[e.place] == nil {
			kept[e.place] = map[string]string{}
		}
		kept[e.place][e.name] = reason.Shorten(e.value, rook.MaxText)
	}
	return kept[Label], kept[Annotation]
}

// entry is one of an object's labels or annotations that starts with Prefix.
type entry struct {
	place       Place
	name, value string
	// key is nil if the name isn't a known setting.
	key *Key
}

// maxUnknown is the maximum number of unknown keys that are reported at once.
const maxUnknown = 4

// entries returns an object's entries sorted by name, so that messages don't change from one read to the next.
func entries(object metav1.Object) []entry {
	var found []entry
	add := func(place Place, values map[string]string) {
		for name, value := range values {
			if !strings.HasPrefix(name, Prefix) {
				continue
			}
			e := entry{place: place, name: name}
			if i := slices.IndexFunc(keys, func(k Key) bool { return k.Name == name }); i >= 0 {
				e.key = &keys[i]
				e.value = value
			}
			found = append(found, e)
		}
	}
	add(Label, object.GetLabels())
	add(Annotation, object.GetAnnotations())
	slices.SortStableFunc(found, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	unknown := 0
	return slices.DeleteFunc(found, func(e entry) bool {
		if e.key != nil {
			return false
		}
		unknown++
		return unknown > maxUnknown
	})
}

// readInto stores the entry's value in s, or returns what is wrong with the entry.
func (e entry) readInto(s *Namespace) error {
	switch {
	case e.key == nil:
		return fmt.Errorf("is unknown: remove it, or use one of the %ss %s", e.place, Names(e.place))
	case e.key.Place != e.place:
		return fmt.Errorf("has no effect there: move it to the %ss", e.key.Place)
	case e.place == Label && !slices.Contains(strings.Split(e.key.Pattern, "|"), e.value):
		return fmt.Errorf("is %q: set it to %s", e.value, e.key.Allowed)
	}
	return e.key.read(s, e.value)
}
