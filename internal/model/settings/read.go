package settings

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Namespace is what the admin asks for in one namespace. The zero value has the defaults.
type Namespace struct {
	Enabled bool
	// Rollback is true if all daemons have to leave their global IPs.
	Rollback bool
	// Types get global IPs besides mons and OSDs.
	Types []rook.Type
	// MigrationOff is true if no step of a migration begins.
	MigrationOff bool
	// MonMethod is the name of the method for the mons, or empty if the admin has chosen none.
	MonMethod string
	// OSDMethod is the value of v1alpha1.OSDMigrationLabel, or empty.
	OSDMethod string
	// IgnoredNodes are the names of the nodes that no mon waits for.
	IgnoredNodes []string
	Services     ServiceMetadata
	// CIDR and SourceRanges are the texts of their annotations. The provider checks them, because whether a range is
	// valid depends on the cluster.
	CIDR, SourceRanges string
	// Mistakes describes each wrong key, value or place, with its remedy. A wrong entry sets no other field. Its
	// default can be the opposite of what the admin meant. So while there is a mistake, no step of a migration begins,
	// no daemon loses its global IP, and no Service is opened wider.
	Mistakes []string
	// ServicesInDoubt is true if a mistake can concern the Services, for example their source ranges.
	ServicesInDoubt bool
}

// HasMistake returns whether the admin can have meant something else than the fields say.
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

// AddCluster adds a mistake for each of our keys on the CephCluster, where it has no effect.
func (s *Namespace) AddCluster(cluster metav1.Object) {
	for _, e := range entries(cluster) {
		s.addMistake(e,
			fmt.Sprintf("%s %s of CephCluster %s has no effect there: remove it, and set it on the namespace",
				e.place, e.name, cluster.GetName()))
	}
}

func (s *Namespace) addMistake(e entry, text string) {
	s.Mistakes = append(s.Mistakes, text)
	// All settings of the Services are annotations.
	s.ServicesInDoubt = s.ServicesInDoubt || e.key == nil || e.key.Place == Annotation
}

// TrimMetadata returns the labels and annotations that Read and AddCluster need, within a bounded size. A value that is too
// long stays too long.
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

// entry is a label or an annotation with Prefix.
type entry struct {
	place       Place
	name, value string
	// key is nil if the table does not have the name.
	key *Key
}

// maxUnknown limits the unknown keys that are reported at once.
const maxUnknown = 4

// entries returns the entries of an object in a fixed order, so that messages do not change with each read.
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
