package admit

// Changes is a JSON patch that makes a Deployment advertise an address. It only touches the args and env of individual
// containers, or adds or removes a container, so it preserves fields that our Go types don't know.
type Changes []Operation

// Operation is a step of a JSON patch (RFC 6902).
type Operation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}
