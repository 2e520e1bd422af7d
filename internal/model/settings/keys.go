// Package settings defines the labels and annotations with which admins configure a Namespace, and Read is the only
// place where the manager interprets them. It only has pure functions that parse and validate, so acting on a setting
// belongs elsewhere.
//
// The reference page and the rook-clusterset-namespace-settings admission policy are generated from the table in this
// file.
package settings

import (
	"slices"
	"strings"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Prefix is the prefix of all of rook-clusterset's labels and annotations.
const Prefix = "rook-clusterset.io/"

// Place says whether a key is a label or an annotation.
type Place string

// The places.
const (
	Label      Place = "label"
	Annotation Place = "annotation"
)

// Key is one setting of a Namespace.
type Key struct {
	Name  string
	Place Place
	Values
	// Meaning describes the key on the reference page.
	Meaning string
	// Removal is set if removing the key is dangerous, and nil otherwise.
	Removal *Removal
	// read stores the value in s. The message of its error is written to follow the name of the key, and includes the
	// remedy.
	read func(s *Namespace, value string) error
}

// Removal describes a key whose removal would restart daemons, cut them off or expose them. Flux removes every key that
// was set with kubectl, without anybody having decided to. The admission policy therefore only allows removing such a
// key if it has its default value, or if the namespace is disabled.
//
// The keys that choose a migration method don't need this protection, because they don't decide whether a daemon moves.
// Neither does ignore-nodes, because a migration only waits longer without it.
type Removal struct {
	// Default is the value that means the same as a missing key.
	Default string
	// Effect completes the sentence "Removing the key ..." in the policy's message.
	Effect string
}

// Values are the values that a key allows.
type Values struct {
	// Pattern is a regular expression for the whole value, in the RE2 syntax that Go and CEL share. It can't really
	// parse JSON or addresses, so it lets through some annotations that are rejected when they are read.
	Pattern string
	// Allowed describes the same values for people, and is written to follow "must be".
	Allowed string
}

func oneOf(values ...string) Values {
	return Values{Pattern: strings.Join(values, "|"), Allowed: strings.Join(values, " or ")}
}

const (
	octet      = `(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])`
	ipv4Range  = octet + `(\.` + octet + `){3}/(3[0-2]|[12]?[0-9])`
	ipv6Range  = `[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}/(12[0-8]|1[01][0-9]|[1-9]?[0-9])`
	anyRange   = `(` + ipv4Range + `|` + ipv6Range + `)`
	jsonString = `\s*"([^"\\]|\\.)*"\s*`
	jsonPair   = jsonString + `:` + jsonString
	// pointsTier is one item of a list of recovery points. Only the volume agent can add up their numbers.
	pointsTier = `(1?[0-9]{1,2}|200) *x *[1-9][0-9]{0,3}[smhd]`
)

var (
	boolean    = oneOf("true", "false")
	jsonObject = Values{
		Pattern: `(\s*\{(\s*|` + jsonPair + `(,` + jsonPair + `)*)\}\s*)?`,
		Allowed: `a JSON object of strings, such as {"owner":"storage"}`,
	}
)

// Keys returns all settings, in the order of the reference page.
func Keys() []Key { return slices.Clone(keys) }

var keys = []Key{
	{
		Name: v1alpha1.EnabledLabel, Place: Label, Values: boolean,
		Removal: &Removal{Default: "false", Effect: "would cost the OSDs their global IPs"},
		Meaning: "With `true`, mons and OSDs get global IPs. A cluster that already runs is migrated.",
		read: set(func(s *Namespace, value string) {
			s.Enabled = value == "true"
			s.Disabled = value == "false"
		}),
	},
	{
		Name: v1alpha1.CephFSLabel, Place: Label, Values: boolean,
		Removal: &Removal{Default: "false", Effect: "would restart the MDS daemons without their global IPs"},
		Meaning: "With `true`, MDS daemons get global IPs too.", read: enable(rook.MDS),
	},
	{
		Name: v1alpha1.MgrLabel, Place: Label, Values: boolean,
		Removal: &Removal{Default: "false", Effect: "would restart the mgrs without their global IPs"},
		Meaning: "With `true`, mgrs get global IPs too.", read: enable(rook.Mgr),
	},
	{
		Name: v1alpha1.MigrateLabel, Place: Label, Values: boolean,
		Removal: &Removal{Default: "true", Effect: "would let a migration restart Ceph's daemons"},
		Meaning: "With `false`, no step of a migration or a rollback begins. A step that is under way finishes.",
		read:    set(func(s *Namespace, value string) { s.MigrationOff = value == "false" }),
	},
	{
		Name: v1alpha1.MonMigrationLabel, Place: Label,
		Values: oneOf(v1alpha1.MethodReplace, v1alpha1.MethodMove),
		Meaning: "The method that gives a mon another address. The default is `move` if the cluster meets its " +
			"requirements, and `replace` otherwise. A mon that has lost its global IP is repaired automatically " +
			"with `move`, and only reported with `replace`.",
		read: set(func(s *Namespace, value string) { s.MonMethod = value }),
	},
	{
		Name: v1alpha1.OSDMigrationLabel, Place: Label,
		Values:  oneOf(v1alpha1.MethodRoll),
		Meaning: "With `roll`, OSDs restart one at a time. The default, `batch`, restarts a failure domain at a time.",
		read:    set(func(s *Namespace, value string) { s.OSDMethod = value }),
	},
	{
		Name: v1alpha1.RollbackLabel, Place: Label, Values: boolean,
		Removal: &Removal{Default: "false", Effect: "would migrate the daemons to global IPs again"},
		Meaning: "With `true`, all daemons return to their pod IPs and ClusterIPs. Peers lose their access.",
		read:    set(func(s *Namespace, value string) { s.Rollback = value == "true" }),
	},
	{
		Name: v1alpha1.ReadsMetricsLabel, Place: Label, Values: boolean,
		Meaning: "With `true` on any namespace, its pods reach the metrics through the NetworkPolicy.",
		read:    notForTheManager,
	},
	{
		Name: v1alpha1.ProtectLabel, Place: Label, Values: boolean,
		Meaning: "With `true` on an application's namespace, the volume agent protects its PVCs, and may create " +
			"standby PVCs in it. With `false`, its PVCs don't need a copy.",
		read: notForTheManager,
	},
	{
		Name: v1alpha1.StandbyLabel, Place: Label, Values: boolean,
		Meaning: "With `true` on an application's namespace, the volume agent may create standby PVCs in it, " +
			"and protects those of its PVCs that have the `protect` label.",
		read: notForTheManager,
	},
	{
		Name: v1alpha1.CIDRAnnotation, Place: Annotation,
		Pattern: anyRange + `?`, Allowed: "one range, such as 10.200.1.0/24",
		Removal: &Removal{Effect: "could keep Rook from replacing a mon or adding an OSD"},
		Meaning: "Selects the `range` provider, and is the range of the global IPs.",
		read:    set(func(s *Namespace, value string) { s.CIDR = value }),
	},
	{
		Name: v1alpha1.SourceRangesAnnotation, Place: Annotation,
		Pattern: `(\s*` + anyRange + `\s*(,\s*|$))*`,
		Allowed: "ranges separated by commas, such as 192.168.0.0/24,10.244.0.0/16",
		Removal: &Removal{Effect: "would let any client connect to the daemons"},
		Meaning: "With the `range` provider, clients may only connect from these ranges. They must include " +
			"the pod network and the nodes of this cluster.",
		read: set(func(s *Namespace, value string) { s.SourceRanges = value }),
	},
	{
		Name: v1alpha1.ServiceLabelsAnnotation, Place: Annotation, Values: jsonObject,
		Removal: &Removal{Effect: "could make a load balancer drop the daemons' addresses"},
		Meaning: "More labels for the Services that rook-clusterset creates.",
		read: func(s *Namespace, value string) (err error) {
			s.Services.Labels, err = readMetadata(value, metavalidation.ValidateLabels)
			return err
		},
	},
	{
		Name: v1alpha1.ServiceAnnotationsAnnotation, Place: Annotation, Values: jsonObject,
		Removal: &Removal{Effect: "could make a load balancer drop the daemons' addresses"},
		Meaning: "More annotations for these Services.",
		read: func(s *Namespace, value string) (err error) {
			s.Services.Annotations, err = readMetadata(value, apivalidation.ValidateAnnotations)
			return err
		},
	},
	{
		Name: v1alpha1.IgnoreNodesAnnotation, Place: Annotation,
		Pattern: `[-a-z0-9.,\s]*`, Allowed: "names of nodes separated by commas",
		Meaning: "The last mon of a migration does not wait for these nodes. Reboot such a node before it uses " +
			"its volumes again.",
		read: set(func(s *Namespace, value string) {
			s.IgnoredNodes = strings.Fields(strings.ReplaceAll(value, ",", " "))
		}),
	},
	{
		Name: v1alpha1.SnapshotIntervalAnnotation, Place: Annotation,
		Pattern: `[1-9][0-9]{0,4}[mhd]`, Allowed: "a number of minutes, hours or days, such as 5m",
		Meaning: "On an application's namespace, the time between two mirror snapshots of the PVCs that the volume " +
			"agent protects.",
		read: notForTheManager,
	},
	{
		Name: v1alpha1.RecoveryPointsAnnotation, Place: Annotation,
		Pattern: ` *(0|hold|` + pointsTier + `([ ,]+` + pointsTier + `)*,?) *`,
		Allowed: "a list such as 24x1h,7x1d with up to 200 points in all, or 0, or hold",
		Meaning: "On an application's namespace in the standby cluster, how many recovery points the volume agent " +
			"keeps for each PVC, and how far apart. Without it, that is 24x1h,7x1d. 0 deletes them, and with hold " +
			"none is taken or deleted.",
		read: notForTheManager,
	},
	{
		Name: v1alpha1.ConsistencyGroupAnnotation, Place: Annotation,
		Pattern: `true|false`, Allowed: "true or false",
		Meaning: "On an application's namespace, whether its PVCs get data from the same instant in a forced " +
			"failover. Two or more do by default, and a very large group needs true.",
		read: notForTheManager,
	},
	{
		Name: v1alpha1.FlattenClonesAnnotation, Place: Annotation,
		Pattern: `true|false`, Allowed: "true or false",
		Meaning: "On an application's namespace, whether the volume agent may flatten clones to protect them.",
		read:    notForTheManager,
	},
}

// set turns a function that can't fail into a Key's read function.
func set(store func(s *Namespace, value string)) func(*Namespace, string) error {
	return func(s *Namespace, value string) error {
		store(s, value)
		return nil
	}
}

// enable returns the read function for a label that gives one more type of daemon global IPs.
func enable(kind rook.Type) func(*Namespace, string) error {
	return set(func(s *Namespace, value string) {
		if value == "true" {
			s.Types = append(s.Types, kind)
		}
	})
}

// notForTheManager is the read function for a key that only a NetworkPolicy or the volume agent acts on.
func notForTheManager(*Namespace, string) error { return nil }

// Names lists all labels or all annotations for a message, without Prefix and separated by commas.
func Names(place Place) string {
	var names []string
	for _, key := range keys {
		if key.Place == place {
			names = append(names, strings.TrimPrefix(key.Name, Prefix))
		}
	}
	return strings.Join(names, ", ")
}
