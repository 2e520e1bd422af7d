package advice

import "regexp"

// Object names the object that a command changes.
type Object struct{ APIVersion, Kind, Namespace, Name string }

// String returns the object for a message.
func (o Object) String() string {
	if o.Namespace == "" {
		return o.Kind + " " + o.Name
	}
	return o.Kind + " " + o.Namespace + "/" + o.Name
}

// Change is the effect of a command on an object that may be managed in Git. It lets the plugin show what to commit,
// instead of a command that Flux or Argo CD would undo.
type Change struct {
	Object Object
	// Fields is the part of the manifest that has the same effect as the command.
	Fields Fields
	// IsUrgent is true if the change can't wait for a commit.
	IsUrgent bool
}

// Fields is a part of a manifest.
type Fields = map[string]any

// declaration recognizes a command, and computes its Change from the command's values.
type declaration struct {
	command *regexp.Regexp
	change  func(values []string) Change
}

var declarations []declaration

// declare is like define, for a command whose effect can also be committed to Git.
func declare(format string, change func(values []string) Change) func(values ...any) Command {
	declarations = append(declarations, declaration{patternOf(format), change})
	return define(inCluster, format)
}

// Change returns the effect of the command. It returns false if that effect can't be committed to Git.
func (c Command) Change() (Change, bool) {
	for _, d := range declarations {
		if match := d.command.FindStringSubmatch(c.text); match != nil {
			return d.change(match[1:]), true
		}
	}
	return Change{}, false
}

const (
	migrateLabel = "rook-clusterset.io/migrate"
	enabledLabel = "rook-clusterset.io/enabled"
)

func ofNamespace(name string, metadata Fields) Change {
	return Change{Object: Object{APIVersion: "v1", Kind: "Namespace", Name: name}, Fields: Fields{"metadata": metadata}}
}

func labelNamespace(values []string) Change {
	name, key, value := values[0], values[1], values[2]
	change := ofNamespace(name, Fields{"labels": Fields{key: value}})
	// Suspending is urgent, because the migration would restart more daemons while the commit is being reviewed.
	change.IsUrgent = key == migrateLabel && value == "false"
	return change
}

func annotateNamespace(values []string) Change {
	return ofNamespace(values[0], Fields{"annotations": Fields{values[1]: values[2]}})
}

func enableSuspended(values []string) Change {
	return ofNamespace(values[0], Fields{"labels": Fields{migrateLabel: "false", enabledLabel: "true"}})
}

func mirrorPool(values []string) Change {
	return Change{
		Object: Object{APIVersion: "ceph.rook.io/v1", Kind: "CephBlockPool", Namespace: values[0], Name: values[1]},
		Fields: Fields{"spec": Fields{"mirroring": Fields{"enabled": true, "mode": "image"}}},
	}
}
