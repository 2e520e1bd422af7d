package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
)

// dirVariable names the environment variable with the directory of the audit logs. API servers write none if it is
// empty.
const dirVariable = "ROOK_CLUSTERSET_AUDIT"

// policy selects the requests that rook-clusterset authenticates itself, each once. So it excludes those of an
// administrator who impersonates it, and those of the tests. Every user may read the URLs that belong to no resource.
const policy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: None
  nonResourceURLs: ["*"]
- level: Metadata
  users: ["system:serviceaccount:rook-clusterset:rook-clusterset"]
  verbs: [watch]
  # A watch can still be open when the API server is killed.
  omitStages: [ResponseComplete]
- level: Metadata
  users: ["system:serviceaccount:rook-clusterset:rook-clusterset"]
`

// Enable makes the API servers that this process starts write audit logs, and returns the directory of the logs.
func Enable() (string, error) {
	dir, err := os.MkdirTemp("", "rook-clusterset-audit-")
	return dir, errors.Join(err, os.Setenv(dirVariable, dir))
}

// Disable undoes Enable for the API servers that this process starts afterwards.
func Disable() error { return os.Unsetenv(dirVariable) }

// Flags returns the flags with which kube-apiserver writes its audit log, if audit logs are enabled. It writes the
// policy to the directory of the control plane.
func Flags(planeDir string) ([]string, error) {
	dir := os.Getenv(dirVariable)
	if dir == "" {
		return nil, nil
	}
	file := filepath.Join(planeDir, "audit-policy.yaml")
	if err := os.WriteFile(file, []byte(policy), 0o600); err != nil {
		return nil, fmt.Errorf("write the audit policy: %w", err)
	}
	return []string{
		"--audit-policy-file=" + file, "--audit-log-path=" + filepath.Join(dir, filepath.Base(planeDir)+".log"),
	}, nil
}

// event has the fields of an audit event that matter here.
type event struct {
	Verb           string
	ObjectRef      struct{ APIGroup, Resource, Subresource, Namespace, Name string }
	ResponseStatus struct{ Code int }
	Annotations    map[string]string
}

// needs returns the rights that the request needs from the roles of rook-clusterset.
func (e event) needs() []Right {
	byOurRole := slices.ContainsFunc(rolesOfManager, func(role string) bool {
		return strings.Contains(e.Annotations["authorization.k8s.io/reason"], `Role "`+role+`"`)
	})
	if !byOurRole && e.Annotations["authorization.k8s.io/decision"] == "allow" {
		return nil
	}
	resource := e.ObjectRef.Resource
	if e.ObjectRef.Subresource != "" {
		resource += "/" + e.ObjectRef.Subresource
	}
	verbs := []string{e.Verb}
	switch {
	case e.Verb == "watch":
		// The client lists the objects first if the API server does not support a watch that begins with them.
		verbs = append(verbs, "list")
	case e.Verb == "patch" && e.ResponseStatus.Code == http.StatusCreated:
		// Server-side apply creates the object if it does not exist.
		verbs = append(verbs, "create")
	}
	var rights []Right
	for _, verb := range verbs {
		rights = append(rights, Right{
			Verb: verb, Group: e.ObjectRef.APIGroup, Resource: resource, Name: e.ObjectRef.Name,
			Namespace: e.ObjectRef.Namespace,
		})
	}
	return rights
}

// Read returns the different rights that the requests in the audit logs of the directory need. It includes those of
// denied requests.
func Read(dir string) ([]Right, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.log"))
	if err != nil {
		return nil, err
	}
	needed := sets.Set[Right]{}
	for _, file := range files {
		if err := readLog(file, needed); err != nil {
			return nil, fmt.Errorf("read audit log %s: %w", file, err)
		}
	}
	return needed.UnsortedList(), nil
}

func readLog(path string, needed sets.Set[Right]) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	for decoder := json.NewDecoder(file); ; {
		var e event
		// The last event can be incomplete, because the API server is killed.
		if err := decoder.Decode(&e); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		} else if err != nil {
			return err
		}
		needed.Insert(e.needs()...)
	}
}
