package output

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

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

// Records returns the rows for programs, by the names of the columns.
func Records(t *metav1.Table) []map[string]any {
	all := []map[string]any{}
	for _, row := range t.Rows {
		record := map[string]any{}
		for i, cell := range row.Cells {
			record[strings.ToLower(t.ColumnDefinitions[i].Name)] = cell
		}
		all = append(all, record)
	}
	return all
}

// NewRow returns the row of an object, such as "apps/v1 Deployment".
func NewRow(kind, namespace, name string, cells ...string) metav1.TableRow {
	object := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	object.APIVersion, object.Kind, _ = strings.Cut(kind, " ")
	row := metav1.TableRow{Object: runtime.RawExtension{Object: object}}
	for _, cell := range cells {
		row.Cells = append(row.Cells, cmp.Or(OneLine(cell), "<none>"))
	}
	return row
}
