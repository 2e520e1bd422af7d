package admit

// Changes are a JSON patch that makes a Deployment advertise an address. They only change the args and env of the named
// containers, or add or remove one, so fields of a newer API version are kept.
type Changes []Operation

// Operation is a step of a JSON patch (RFC 6902).
type Operation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}
