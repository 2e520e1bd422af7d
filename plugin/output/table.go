package output

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// APIVersion is the version of what the commands print for programs.
const APIVersion = "status.rook-clusterset.io/v1"

// NewTable returns a table without rows. The columns after the first ones are only printed with -o wide.
func NewTable(first int, columns ...string) *metav1.Table {
	t := &metav1.Table{}
	for i, name := range columns {
		column := metav1.TableColumnDefinition{Name: name}
		if i >= first {
			column.Priority = 1
		}
		t.ColumnDefinitions = append(t.ColumnDefinitions, column)
	}
	return t
}

// List is what a command prints for programs if its result has several items.
type List[T any] struct {
	metav1.TypeMeta `json:",inline"`

	Items []T `json:"items"`
}

// NewList returns a list of the kind, such as "CheckList". Its items are never null in JSON.
func NewList[T any](kind string, items []T) List[T] {
	return List[T]{
		APIVersion: APIVersion, Kind: kind, Items: append([]T{}, items...),
	}
}

// NewRow returns the row of an object, such as "apps/v1 Deployment".
func NewRow(kind, namespace, name string, cells ...string) metav1.TableRow {
	object := &metav1.PartialObjectMetadata{Namespace: namespace, Name: name}
	object.APIVersion, object.Kind, _ = strings.Cut(kind, " ")
	row := metav1.TableRow{Object: runtime.RawExtension{Object: object}}
	for _, cell := range cells {
		row.Cells = append(row.Cells, cmp.Or(OneLine(cell), "<none>"))
	}
	return row
}
