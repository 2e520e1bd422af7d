package rookstandin

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

var (
	recordingsFrom = flag.String("recordings", "", "compare with the recordings in this directory")
	update         = flag.Bool("update", false, "save the reduced -recordings in testdata")
)

// call is a write to the API server, as in the audit log.
type call struct {
	By     string         `json:"by"`
	Verb   string         `json:"verb"`
	Kind   string         `json:"kind"`
	Name   string         `json:"name"`
	Code   int            `json:"code"`
	Object map[string]any `json:"object"`
}

type omission struct {
	name, why string
	subject   *regexp.Regexp
}

// omitted has the objects that are ignored.
var omitted = []omission{
	{"version detection", "a temporary Job", regexp.MustCompile(`detect-version`)},
	{
		"CephCluster", "finalizer and status; repeated updates are not recorded",
		regexp.MustCompile(`^(cephclusters|events) `),
	},
	{"prepare Jobs", "only their reports are simulated", regexp.MustCompile(`^(jobs|cronjobs) `)},
	{
		"exporter and crash collector", "not rewritten by the webhook",
		regexp.MustCompile(`rook-ceph-exporter|crash-collector`),
	},
	{"keys and mapping of CSI", "keys and pool names", regexp.MustCompile(`rook-csi-|csi-mapping-config`)},
	{"Services of the mgr", "not for mons", regexp.MustCompile(`services rook-ceph-mgr|secrets rook-ceph-mgr-a$`)},
	{
		"CSI drivers of older releases", "deletions of missing objects",
		regexp.MustCompile(`^(daemonsets|operatorconfigs|drivers) |csi-(rbd|cephfs|nfs)plugin`),
	},
	{"rook-config-override", "Rook creates it before the CephCluster", regexp.MustCompile(`config-override`)},
	{
		"file systems, pools and mirror daemons", "other controllers of Rook write them at any time",
		regexp.MustCompile(
			`^ceph(filesystem|blockpool|rbdmirror)|(fs|rbd)-mirror|(fs|pool)-peer-token|^secrets rook-ceph-mds-`),
	},
}

// unordered matches objects that another controller of Rook writes at any time. Only their fields are compared.
var unordered = regexp.MustCompile(`rook-ceph-csi-config|^deployments rook-ceph-mds-`)

// reduced is a reduced recording: the writes in order with the mon addresses, and the common fields of each class of
// objects.
type reduced struct {
	writes []string
	shapes map[string][]string
}

// shapeLines returns a line for each field, with its class.
func (r reduced) shapeLines() []string {
	var lines []string
	for _, class := range slices.Sorted(maps.Keys(r.shapes)) {
		for _, fact := range r.shapes[class] {
			lines = append(lines, class+": "+fact)
		}
	}
	return lines
}

func reduce(calls []call) reduced {
	r := reduced{shapes: map[string][]string{}}
	mons := monsByAddress(calls)
	for _, c := range calls {
		subject := c.Kind + " " + c.Name
		omit := slices.ContainsFunc(omitted, func(o omission) bool { return o.subject.MatchString(subject) })
		if omit || c.By != "rook" && c.By != "osd-prepare" {
			continue
		}
		scaled := c.Kind == "deployments" && c.Verb == "update" && replicasOf(c.Object) == 0
		if c.Object != nil && (c.Verb == "create" || c.Verb == "update") && !scaled {
			r.shapes[c.Kind+" "+classOf(c.Name)] = normalized(shapeOf(c.Object), c)
		}
		if c.By != "rook" || unordered.MatchString(subject) {
			continue
		}
		line := c.Verb + " " + subject
		if c.Code >= 400 {
			line += fmt.Sprintf(" %d", c.Code)
		}
		r.writes = append(r.writes, strings.TrimSpace(line+" "+monAddresses(c, mons)))
	}
	r.writes = withoutRepeats(sortedByMon(joinWrites(r.writes)))
	return r
}

// joinWrites merges a create that failed with AlreadyExists and the following update.
func joinWrites(lines []string) []string {
	var all []string
	for i := 0; i < len(lines); i++ {
		words := strings.Fields(lines[i])
		if words[0] == "create" && len(words) > 3 && words[3] == "409" && i+1 < len(lines) &&
			strings.HasPrefix(lines[i+1], "update "+words[1]+" "+words[2]) {
			i++
			all = append(all, "write"+strings.TrimPrefix(lines[i], "update"))
			continue
		}
		all = append(all, lines[i])
	}
	return all
}

var eachMon = regexp.MustCompile(`^(?:write|update|create) (services|deployments) rook-ceph-mon-[a-z]+(?:$| [a-z]:)`)

// sortedByMon sorts the writes for several mons, because Rook's order is random.
func sortedByMon(lines []string) []string {
	kind := func(line string) string {
		if found := eachMon.FindStringSubmatch(line); found != nil {
			return found[1]
		}
		return ""
	}
	for start := 0; start < len(lines); {
		end := start + 1
		for end < len(lines) && kind(lines[start]) != "" && kind(lines[end]) == kind(lines[start]) {
			end++
		}
		slices.SortFunc(lines[start:end], func(a, b string) int {
			return cmp.Compare(strings.Fields(a)[2], strings.Fields(b)[2])
		})
		start = end
	}
	return lines
}

// withoutRepeats removes repeated sequences, because the number of retries varies.
func withoutRepeats(lines []string) []string {
	var all []string
	for _, line := range lines {
		all = append(all, line)
		for size := 2; size <= 8 && 2*size <= len(all); size++ {
			if slices.Equal(all[len(all)-size:], all[len(all)-2*size:len(all)-size]) {
				all = all[:len(all)-size]
				break
			}
		}
	}
	return all
}

func replicasOf(object map[string]any) float64 {
	replicas, _, _ := unstructured.NestedFloat64(object, "spec", "replicas")
	return replicas
}

var endpointPattern = regexp.MustCompile(`([a-z]+)=(\d+\.\d+\.\d+\.\d+):\d+`)

// monsByAddress maps addresses to "ID:cluster" or "ID:global". Global IPs begin with 242.
func monsByAddress(calls []call) map[string]string {
	mons := map[string]string{}
	for _, c := range calls {
		if c.Name != EndpointsConfigMap {
			continue
		}
		for _, found := range endpointPattern.FindAllStringSubmatch(textAt(c.Object, "data", "data"), -1) {
			kind := "cluster"
			if strings.HasPrefix(found[2], "242.") {
				kind = "global"
			}
			mons[found[2]] = found[1] + ":" + kind
		}
	}
	return mons
}

func textAt(object map[string]any, path ...string) string {
	text, _, _ := unstructured.NestedString(object, path...)
	return text
}

var addressPattern = regexp.MustCompile(`\d+\.\d+\.\d+\.\d+`)

// monAddresses returns the mon addresses in the object.
func monAddresses(c call, mons map[string]string) string {
	var text, more string
	switch {
	case c.Object == nil || c.Verb == "delete":
		return ""
	case c.Name == EndpointsConfigMap:
		text = textAt(c.Object, "data", "data")
		more = "max=" + textAt(c.Object, "data", shapes.MaxMonIDKey) + " out=" +
			textAt(c.Object, "data", shapes.OutOfQuorumKey)
	case c.Name == ConfigSecret:
		hosts, _ := base64.StdEncoding.DecodeString(textAt(c.Object, "data", "mon_host"))
		text = string(hosts)
	case strings.HasPrefix(c.Name, "cluster-peer-token-"):
		text = textAt(c.Object, "data", "token")
	case c.Kind == "endpointslices":
		endpoints, _, _ := unstructured.NestedFieldNoCopy(c.Object, "endpoints")
		text = fmt.Sprint(endpoints)
	case c.Kind == "cephconnections":
		monitors, _, _ := unstructured.NestedFieldNoCopy(c.Object, "spec", "monitors")
		text = fmt.Sprint(monitors)
	case c.Kind == "deployments" && classOf(c.Name) == "rook-ceph-mon-ID":
		flatten("", c.Object, func(line string) {
			if strings.HasPrefix(line, "spec.template.spec.containers[mon].args[]=--public-addr=") {
				text = line
			}
		})
		more = fmt.Sprintf("replicas=%v", replicasOf(c.Object))
	}
	var found []string
	for _, address := range addressPattern.FindAllString(text, -1) {
		found = append(found, cmp.Or(mons[address], "?:"+address))
	}
	slices.Sort(found)
	return strings.TrimSpace(strings.Join(slices.Compact(found), " ") + " " + more)
}

var classPattern = regexp.MustCompile(`^(rook-ceph-mon|rook-ceph-osd|rook-ceph-mds)-(?:files-)?[a-z0-9]+(-canary)?$`)

// classOf returns the common name for the objects of all mons, OSDs or MDS daemons.
func classOf(name string) string {
	if name == shapes.IdentitySecret || strings.HasPrefix(name, EndpointsConfigMap) {
		return name
	}
	if strings.HasPrefix(name, "rook-ceph-osd-") && strings.HasSuffix(name, "-status") {
		return "rook-ceph-osd-NODE-status"
	}
	return classPattern.ReplaceAllString(name, "$1-ID$2")
}

// facts matches the fields that are compared: labels, owners, keys, selectors, ports, and the commands, arguments and
// variable names of containers.
var facts = regexp.MustCompile(
	`^(metadata\.(labels\.|ownerReferences.*\.(kind|controller)=|finalizers)|type=|data\.|ports.*\.port=|` +
		`spec\.(selector\.|ports.*\.port=|cephConnectionRef\.|cephFs\.|rbd\.)|` +
		`spec\.template\.(metadata\.labels\.|spec\.(serviceAccountName=|` +
		`(initContainers|containers)\[[^]]*\](=|\.(command|args)|\.ports.*\.containerPort=|\.env\[[^]]*\]=))))`)

// shapeOf returns the fields of an object that are compared.
func shapeOf(object map[string]any) []string {
	var lines []string
	flatten("", object, func(line string) {
		if facts.MatchString(line) {
			lines = append(lines, line)
		}
	})
	return lines
}

// flatten calls emit for each value with its path. List items are identified by their names.
func flatten(path string, v any, emit func(line string)) {
	switch v := v.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			flatten(strings.TrimPrefix(path+"."+key, "."), v[key], emit)
		}
	case []any:
		if strings.HasSuffix(path, ".env") {
			slices.SortFunc(v, func(a, b any) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		}
		if path == "data.status.osds" {
			// The number of OSDs depends on the recording.
			v = v[:min(1, len(v))]
		}
		for _, item := range v {
			named, _ := item.(map[string]any)
			name, _ := named["name"].(string)
			if name != "" {
				emit(path + "[" + name + "]=")
			}
			flatten(path+"["+name+"]", item, emit)
		}
	default:
		text := fmt.Sprint(v)
		var inside any
		switch {
		case jsonKeys.MatchString(path) && json.Unmarshal([]byte(text), &inside) == nil:
			flatten(path, inside, emit)
			text = ""
		case dataKeys.MatchString(path):
			text = ""
		case strings.Contains(text, "\n"), strings.HasPrefix(text, "<script"):
			text = "<script>"
		}
		emit(path + "=" + text)
	}
}

// Values that match dataKeys are not compared, except the JSON in jsonKeys.
var (
	dataKeys = regexp.MustCompile(`^data\.[^.]+$`)
	jsonKeys = regexp.MustCompile(`^data\.(status|csi-cluster-config-json)$`)
)

var uuidPattern = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)

// normalized replaces IDs and addresses with placeholders.
func normalized(lines []string, c call) []string {
	id := textAt(c.Object, "metadata", "labels", "ceph_daemon_id")
	for i, fact := range lines {
		fact = uuidPattern.ReplaceAllString(addressPattern.ReplaceAllString(fact, "ADDRESS"), "UUID")
		if id != "" {
			fact = regexp.MustCompile(`(=|ceph-|mon-)`+id+`($|/)`).ReplaceAllString(fact, "${1}ID$2")
		}
		lines[i] = fact
	}
	// The number of addresses depends on the recording.
	return slices.Compact(lines)
}
