package rook

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Network describes the settings that affect where a CephCluster's daemons listen. Most fields stand for one obstacle
// to reaching the daemons through their Services at an IPv4 address. Such a field names the setting that causes the
// obstacle, for use in messages, and is empty if the obstacle doesn't apply.
type Network struct {
	// HostNetwork is set if the daemons use the addresses of their nodes.
	HostNetwork string
	// IsHostNetworkEnforced is true if that setting is the operator's, and not the CephCluster's.
	IsHostNetworkEnforced bool
	// Multus is set if the daemons use additional networks, to which no Service leads.
	Multus string
	// AddressRanges is set if Rook tells Ceph to choose the addresses of its daemons from some ranges.
	AddressRanges string
	// ClusterNetwork is set if the OSDs replicate over a separate network, and FixedAddress if another option chooses
	// the address of a daemon.
	ClusterNetwork, FixedAddress string
	// OSDPorts is set if the OSDs do not use the ports 6800 and 6801.
	OSDPorts string
	// LowestOSDPort is the value of the ms_bind_port_min option that OSDPorts names, or 0.
	LowestOSDPort uint16
	// MDSPorts and MgrPorts are set if these daemons don't use ports 6800 and 6801. In that case the daemons of that
	// type keep their pod IPs, and the rest of the cluster isn't affected.
	MDSPorts, MgrPorts string
	// IPv6 is set if the daemons only listen on IPv6 addresses.
	IPv6 string
	// PublicNetwork is the value of Ceph's public_network option for the mons, or empty. The mons report an OSD whose
	// address is outside it as OSD_UNREACHABLE, which causes HEALTH_ERR (ceph v19 src/osd/OSDMap.cc).
	PublicNetwork string
	// MonHost is set if an option replaces the mon addresses that Rook maintains. That doesn't rule out global IPs, but
	// Rook's operator and its toolbox wouldn't follow the mons to them.
	MonHost string
}

// Settings are the objects besides the CephCluster that decide where its daemons listen. Missing ones are nil.
type Settings struct {
	// Override is the rook-config-override ConfigMap in the CephCluster's namespace.
	Override *corev1.ConfigMap
	// OperatorConfig is the rook-ceph-operator-config ConfigMap in the namespace of the Operator Deployment.
	OperatorConfig *corev1.ConfigMap
	Operator       *appsv1.Deployment
	// Services are the daemons' Services. They reveal the cluster's primary IP family, which pods use too.
	Services []corev1.Service
}

// ReadNetwork reads the network settings of a CephCluster. A field that is missing or has the wrong type counts as
// unset.
func ReadNetwork(u *unstructured.Unstructured) Network {
	is := func(path ...string) bool {
		value, _, _ := unstructured.NestedBool(u.Object, path...)
		return value
	}
	text := func(path ...string) string {
		value, _, _ := unstructured.NestedString(u.Object, path...)
		return value
	}
	has := func(path ...string) bool {
		value, _, _ := unstructured.NestedFieldNoCopy(u.Object, path...)
		items, _ := value.([]any)
		return len(items) > 0
	}
	var n Network
	// Rook reads spec.network.selectors only with the provider multus.
	provider := text("spec", "network", "provider")
	for _, s := range []struct {
		isSet   bool
		changes *string
		field   string
	}{
		{provider == "host", &n.HostNetwork, "provider"},
		{is("spec", "network", "hostNetwork"), &n.HostNetwork, "hostNetwork"},
		{provider == "multus", &n.Multus, "provider"},
		{has("spec", "network", "addressRanges", "public"), &n.AddressRanges, "addressRanges.public"},
		{has("spec", "network", "addressRanges", "cluster"), &n.AddressRanges, "addressRanges.cluster"},
		{text("spec", "network", "ipFamily") == "IPv6" && !is("spec", "network", "dualStack"), &n.IPv6, "ipFamily"},
	} {
		if s.isSet {
			setFirst(s.changes, "spec.network."+s.field)
		}
	}
	for _, field := range optionFields {
		for _, o := range options(u, field) {
			n.read(o, "spec."+field+"."+Quote(o.section))
		}
	}
	return n
}

// Add merges the settings from other objects into those that were read from the CephCluster.
func (n *Network) Add(s Settings) {
	enforced := s.OfOperator(enforceHostNetwork)
	if isOn, _ := strconv.ParseBool(enforced.Value); isOn && n.HostNetwork == "" {
		n.HostNetwork, n.IsHostNetworkEnforced = enforced.Source, true
	}
	if s.Override != nil {
		for _, o := range overrides(s.Override.Data[overrideKey]) {
			n.read(o,
				fmt.Sprintf("[%s] of ConfigMap %s/%s", Quote(o.section), s.Override.Namespace, s.Override.Name))
		}
	}
	for i := range s.Services {
		if addresses := ClusterIPs(&s.Services[i]); len(addresses) > 0 && addresses[0].Is6() {
			setFirst(&n.IPv6,
				fmt.Sprintf("Service %s/%s has the address %s",
					s.Services[i].Namespace, s.Services[i].Name, addresses[0]))
		}
	}
}

// Accepts reports whether an OSD's address is inside public_network. If that option doesn't contain a valid range,
// every address is accepted.
func (n Network) Accepts(address netip.Addr) bool {
	ranges := 0
	for text := range strings.FieldsFuncSeq(n.PublicNetwork, func(r rune) bool {
		return strings.ContainsRune(",; \t", r)
	}) {
		prefix, err := netip.ParsePrefix(text)
		if err != nil {
			continue
		}
		if ranges++; prefix.Contains(address) {
			return true
		}
	}
	return ranges == 0
}

// AcceptsAny reports whether public_network contains the first address of at least one of the ranges. It returns true
// if there are no ranges.
func (n Network) AcceptsAny(ranges []netip.Prefix) bool {
	return len(ranges) == 0 || slices.ContainsFunc(ranges, func(r netip.Prefix) bool { return n.Accepts(r.Addr()) })
}

// Obstacle returns why the daemons cannot have global IPs, or an empty Reason.
func (n Network) Obstacle(ipv6GlobalIPs bool) reason.Reason {
	switch {
	case n.IsHostNetworkEnforced:
		return reason.HostNetworkEnforced.In(n.HostNetwork)
	case n.HostNetwork != "":
		return reason.UsesHostNetwork.In(n.HostNetwork)
	case n.Multus != "":
		return reason.UsesMultus.In(n.Multus)
	case n.AddressRanges != "":
		return reason.HasAddressRanges.In(n.AddressRanges)
	case n.ClusterNetwork != "":
		return reason.HasClusterNetwork.In(n.ClusterNetwork)
	case n.FixedAddress != "":
		return reason.HasFixedAddress.In(n.FixedAddress)
	case n.OSDPorts != "":
		return reason.HasOtherOSDPorts.In(n.OSDPorts)
	case n.IPv6 != "" && !ipv6GlobalIPs:
		return reason.ListensOnIPv6.In(n.IPv6)
	}
	return reason.Reason{}
}

// option is one Ceph configuration option or one annotation for Rook's pods. section says which daemons it applies to.
type option struct {
	section, name string
	// value is a string, or the reference to a key of a Secret.
	value        any
	isAnnotation bool
}

// text returns the value without quotes, or "" if it is not known.
func (o option) text() string {
	value, _ := o.value.(string)
	return strings.Trim(value, `"' `)
}

// cephName returns the name as Ceph stores it. Ceph accepts blanks, dashes and underscores in the name of an option.
func (o option) cephName() string {
	return strings.ReplaceAll(strings.Join(strings.Fields(o.name), "_"), "-", "_")
}

// daemons returns the type of daemon that the option applies to, or "global". Ceph's sections can be more specific,
// such as osd.3 or osd/class:ssd. For an annotation, the section is already one of Rook's daemon types.
func (o option) daemons() string {
	daemons := "global"
	for part := range strings.SplitSeq(o.section, "/") {
		if !strings.Contains(part, ":") {
			daemons, _, _ = strings.Cut(part, ".")
		}
	}
	return daemons
}

// effect is what an option changes in the network of the daemons.
type effect int

const (
	noEffect effect = iota
	setsPublicNetwork
	setsMonHost
	setsClusterNetwork
	setsAddresses
	setsPorts
	disablesIPv4
	addsMultus
)

// addressOptions are the options with which Ceph chooses the addresses of a daemon, besides the two networks.
var addressOptions = []string{
	"public_addr", "public_addrv", "public_bind_addr", "public_network_interface",
	"cluster_addr", "cluster_network_interface",
}

// multusAnnotations are the only annotations of a pod that change its network.
var multusAnnotations = []string{"k8s.v1.cni.cncf.io/networks", "v1.multus-cni.io/default-network"}

func (o option) effect() effect {
	_, isText := o.value.(string)
	isEmpty := isText && o.text() == ""
	isForMonsOrOSDs := slices.Contains([]string{"global", "all", "mon", "osd"}, o.daemons())
	if o.isAnnotation {
		if !isEmpty && isForMonsOrOSDs && slices.Contains(multusAnnotations, o.name) {
			return addsMultus
		}
		return noEffect
	}
	// Mons have fixed ports.
	hasPorts := slices.Contains([]string{"global", "osd", "mds", "mgr"}, o.daemons())
	isForAllMons := o.section == "global" || o.section == "mon"
	switch name := o.cephName(); {
	case name == "public_network" && isForAllMons:
		// The daemons' --public-addr flag overrides this option. It only matters for the mons, which compare it with
		// the addresses of the OSDs.
		return setsPublicNetwork
	case isEmpty:
	case name == "mon_host", name == "mon_host_override":
		// Every section counts, because Rook runs Ceph's programs under many names, and not all of them get a flag.
		return setsMonHost
	case isForMonsOrOSDs && name == "cluster_network":
		return setsClusterNetwork
	case name == "ms_bind_port_min" && hasPorts && o.text() != strconv.Itoa(PortV2):
		return setsPorts
	case isForMonsOrOSDs && slices.Contains(addressOptions, name):
		return setsAddresses
	case isForMonsOrOSDs && name == "ms_bind_ipv4":
		if on, err := strconv.ParseBool(o.text()); err == nil && !on {
			return disablesIPv4
		}
	}
	return noEffect
}

// read records the effect of one option. source says where the option was found, for use in messages.
func (n *Network) read(o option, source string) {
	setting := Quote(o.name) + " in " + source
	switch o.effect() {
	case noEffect:
	case setsPublicNetwork:
		// Options are read in order of increasing priority, so the last one wins.
		n.PublicNetwork = o.text()
	case setsMonHost:
		setFirst(&n.MonHost, setting)
	case setsClusterNetwork:
		setFirst(&n.ClusterNetwork, setting)
	case setsAddresses:
		setFirst(&n.FixedAddress, setting)
	case setsPorts:
		n.readPorts(o, setting)
	case disablesIPv4:
		setFirst(&n.IPv6, setting)
	case addsMultus:
		setFirst(&n.Multus, setting)
	}
}

// readPorts adds ms_bind_port_min for the daemons of its section.
func (n *Network) readPorts(o option, setting string) {
	isFor := func(t Type) bool { return o.daemons() == "global" || o.daemons() == string(t) }
	if isFor(OSD) && n.OSDPorts == "" {
		n.OSDPorts = setting
		if port, err := strconv.ParseUint(o.text(), 10, 16); err == nil && port >= 1024 {
			n.LowestOSDPort = uint16(port)
		}
	}
	if isFor(MDS) {
		setFirst(&n.MDSPorts, setting)
	}
	if isFor(Mgr) {
		setFirst(&n.MgrPorts, setting)
	}
}

// OtherPorts returns the setting that makes an MDS or mgr use other ports than 6800 and 6801, or "" if there is none.
func (n Network) OtherPorts(t Type) string {
	if t == MDS {
		return n.MDSPorts
	}
	return n.MgrPorts
}

// maxValue is the length from which the value of an option counts as unknown.
const maxValue = MaxText / 2

// optionFields are the fields in the spec of a CephCluster that have options by section.
var optionFields = []string{"cephConfig", "cephConfigFromSecret", "annotations"}

// options returns the options in a field of a CephCluster that change its network, in a fixed order.
func options(u *unstructured.Unstructured, field string) []option {
	value, _, _ := unstructured.NestedFieldNoCopy(u.Object, "spec", field)
	sections, _ := value.(map[string]any)
	var found []option
	for section, value := range sections {
		values, _ := value.(map[string]any)
		for name, value := range values {
			found = append(found, option{section, name, value, field == "annotations"})
		}
	}
	return relevant(found)
}

// relevant sorts the options by section and name, and returns the first one for each effect and type of daemon. It
// drops the values that don't matter, so the result is small whatever the input is, and nothing can crowd out an
// option.
func relevant(found []option) []option {
	slices.SortFunc(found, func(a, b option) int {
		return cmp.Or(strings.Compare(a.section, b.section), strings.Compare(a.name, b.name))
	})
	type kind struct {
		effect  effect
		daemons string
	}
	var kept []option
	seen := map[kind]bool{}
	for _, o := range found {
		k := kind{effect: o.effect()}
		if k.effect == setsPorts || k.effect == setsPublicNetwork {
			k.daemons = o.daemons()
		}
		if k.effect == noEffect || seen[k] {
			continue
		}
		seen[k] = true
		if value, _ := o.value.(string); len(value) > maxValue {
			o.value = "too long"
		}
		kept = append(kept, o)
	}
	return kept
}

// KeepOptions copies the options of a CephCluster that ReadCluster reads.
func KeepOptions(to, from *unstructured.Unstructured) {
	for _, field := range optionFields {
		for _, o := range options(from, field) {
			_ = unstructured.SetNestedField(to.Object, o.value, "spec", field, o.section, o.name)
		}
	}
}

// overrides returns the options in the text of a ceph.conf that ReadNetwork needs. If a section sets an option several
// times, even under repeated headings, Ceph takes the last value.
func overrides(text string) []option {
	last := map[[2]string]option{}
	for _, o := range parseCephConf(text) {
		last[[2]string{o.section, o.cephName()}] = o
	}
	found := relevant(slices.Collect(maps.Values(last)))
	for i, o := range found {
		found[i].section = reason.Shorten(o.section, maxSection)
	}
	return found
}

// maxSection limits the name of a section in the caches. Only its beginning matters.
const maxSection = 200

// TrimSettings reduces one of the ConfigMaps in Settings to the data that is read from it.
func TrimSettings(c *corev1.ConfigMap) *corev1.ConfigMap {
	trimmed := &corev1.ConfigMap{ObjectMeta: TrimMeta(c.ObjectMeta), Data: maps.Clone(c.Data)}
	maps.DeleteFunc(trimmed.Data, func(key, value string) bool {
		return !slices.Contains(operatorSettings, key) || len(value) > MaxText
	})
	if kept := overrides(c.Data[overrideKey]); len(kept) > 0 {
		trimmed.Data[overrideKey] = formatCephConf(kept)
	}
	return trimmed
}

// plainText matches the names and values that a message can show as they are.
var plainText = regexp.MustCompile(`^[\w.:/, -]*$`)

// Quote prepares the name or the value of a setting for a message. It shortens the text, and puts it in quotes if it
// has unusual characters.
func Quote(text string) string {
	const maxQuoted = 100
	if text = reason.Shorten(text, maxQuoted); plainText.MatchString(text) {
		return text
	}
	return strconv.Quote(reason.Foreign(text))
}

// setFirst sets the field unless it already has a value.
func setFirst(field *string, text string) {
	if *field == "" {
		*field = text
	}
}
