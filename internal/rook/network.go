package rook

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"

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
	// Multus is set if the daemons use additional networks, to which no Service leads.
	Multus string
	// AddressRanges is set if Ceph limits or chooses the addresses of its daemons.
	AddressRanges string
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
			n.read(o, "spec."+field+"."+o.section)
		}
	}
	return n
}

// Add merges the settings from other objects into those that were read from the CephCluster.
func (n *Network) Add(s Settings) {
	setFirst(&n.HostNetwork, enforcedHostNetwork(s))
	if s.Override != nil {
		for _, o := range overrides(s.Override.Data[overrideKey]) {
			n.read(o, fmt.Sprintf("[%s] of ConfigMap %s/%s", o.section, s.Override.Namespace, s.Override.Name))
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

// Obstacle returns why the daemons cannot have global IPs, or "".
func (n Network) Obstacle(ipv6GlobalIPs bool) string {
	why := ""
	switch {
	case n.HostNetwork != "":
		why = "its daemons use the host network: " + n.HostNetwork
	case n.Multus != "":
		why = "its daemons use Multus networks, which Services can't reach: " + n.Multus
	case n.AddressRanges != "":
		why = "Ceph chooses the addresses of its daemons, which rules out global IPs: " + n.AddressRanges
	case n.OSDPorts != "":
		why = fmt.Sprintf("its OSDs do not listen on ports %d and %d: %s", PortV2, PortV1, n.OSDPorts)
	case n.IPv6 != "" && !ipv6GlobalIPs:
		why = "its daemons listen on IPv6, and global IPs are IPv4 unless --global-cidr or the " +
			"namespace's range is IPv6: " + n.IPv6
	}
	return reason.Shorten(why, reason.MaxDetail)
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
	return strings.Join(
		strings.FieldsFunc(o.name, func(r rune) bool { return unicode.IsSpace(r) || r == '-' || r == '_' }), "_")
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
	setsAddresses
	setsPorts
	disablesIPv4
	addsMultus
)

// addressOptions are the options with which Ceph chooses the addresses of a daemon, besides public_network.
var addressOptions = []string{
	"public_addr", "public_addrv", "public_bind_addr", "public_network_interface",
	"cluster_addr", "cluster_network", "cluster_network_interface",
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
	setting := o.name + " in " + source
	switch o.effect() {
	case noEffect:
	case setsPublicNetwork:
		// Options are read in order of increasing priority, so the last one wins.
		n.PublicNetwork = o.text()
	case setsAddresses:
		if o.cephName() == "cluster_network" {
			setting += "; if it is the pod network, remove it, because the OSDs use that network anyway"
		}
		setFirst(&n.AddressRanges, setting)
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
			if o := (option{section, name, value, field == "annotations"}); o.effect() != noEffect {
				found = append(found, o)
			}
		}
	}
	slices.SortFunc(found, func(a, b option) int {
		return cmp.Or(strings.Compare(a.section, b.section), strings.Compare(a.name, b.name))
	})
	return found[:min(len(found), MaxEntries)]
}

// KeepOptions copies the options of a CephCluster that ReadCluster reads.
func KeepOptions(to, from *unstructured.Unstructured) {
	for _, field := range optionFields {
		for _, o := range options(from, field) {
			_ = unstructured.SetNestedField(to.Object, o.value, "spec", field, o.section, o.name)
		}
	}
}

// overrides returns the options in the text of a ceph.conf that change the network.
func overrides(text string) []option {
	var found []option
	section := "global"
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", "")) {
		if comment := strings.IndexAny(line, "#;"); comment >= 0 {
			line = line[:comment]
		}
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			section = strings.TrimSpace(strings.Trim(line, "[]"))
			continue
		}
		name, value, _ := strings.Cut(line, "=")
		o := option{section: section, name: strings.TrimSpace(name), value: strings.TrimSpace(value)}
		if o.effect() != noEffect {
			found = append(found, o)
		}
	}
	slices.SortStableFunc(found, func(a, b option) int { return strings.Compare(a.section, b.section) })
	return found
}

// enforcedHostNetwork returns the setting of Rook's operator that puts the daemons of every CephCluster on the host
// network, or "". Like Rook, it prefers the ConfigMap to the environment (rook v1.20
// pkg/operator/k8sutil/configmap.go).
func enforcedHostNetwork(s Settings) string {
	var value, source string
	if s.Operator != nil {
		for _, c := range s.Operator.Spec.Template.Spec.Containers {
			for _, e := range c.Env {
				if e.Name == enforceHostNetwork {
					value = e.Value
					source = "Deployment " + s.Operator.Namespace + "/" + s.Operator.Name
				}
			}
		}
	}
	if s.OperatorConfig != nil {
		if configured, ok := s.OperatorConfig.Data[enforceHostNetwork]; ok {
			value = configured
			source = "ConfigMap " + s.OperatorConfig.Namespace + "/" + s.OperatorConfig.Name
		}
	}
	if on, err := strconv.ParseBool(value); err != nil || !on {
		return ""
	}
	return enforceHostNetwork + " in " + source
}

// TrimSettings reduces one of the ConfigMaps in Settings to the data that Network.Add reads.
func TrimSettings(c *corev1.ConfigMap) *corev1.ConfigMap {
	trimmed := &corev1.ConfigMap{ObjectMeta: TrimMeta(c.ObjectMeta), Data: maps.Clone(c.Data)}
	maps.DeleteFunc(trimmed.Data, func(key, value string) bool {
		return key != enforceHostNetwork || len(value) > MaxText
	})
	var kept strings.Builder
	for _, o := range overrides(c.Data[overrideKey]) {
		if line := fmt.Sprintf("[%s]\n%s = %s\n", o.section, o.name, o.value); kept.Len()+len(line) <= MaxText {
			kept.WriteString(line)
		}
	}
	if kept.Len() > 0 {
		trimmed.Data[overrideKey] = kept.String()
	}
	return trimmed
}

// TrimOperator reduces the Deployment of Rook's operator to the fields that Network.Add reads.
func TrimOperator(d *appsv1.Deployment) *appsv1.Deployment {
	trimmed := &appsv1.Deployment{ObjectMeta: TrimMeta(d.ObjectMeta, OperatorLabel)}
	for _, c := range d.Spec.Template.Spec.Containers {
		for _, e := range c.Env {
			if e.Name == enforceHostNetwork && len(e.Value) <= MaxText {
				trimmed.Spec.Template.Spec.Containers = []corev1.Container{
					{Env: []corev1.EnvVar{{Name: e.Name, Value: e.Value}}},
				}
			}
		}
	}
	return trimmed
}

// setFirst sets the field unless it already has a value.
func setFirst(field *string, text string) {
	if *field == "" {
		*field = text
	}
}
