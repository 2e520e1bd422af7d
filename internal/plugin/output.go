package plugin

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/printers"
)

const wide = "wide"

var formats = []string{"json", "yaml", "name", "jsonpath=TEMPLATE", wide}

// outputFlags are the flags of kubectl for the output, without Go templates: they would make the program half as large
// again.
type outputFlags struct {
	format    string
	noHeaders bool
}

// newOutputFlags adds the flags. A command without a default format prints text for people, which can have a table.
func newOutputFlags(cmd *cobra.Command, format string) *outputFlags {
	o := &outputFlags{}
	cmd.Flags().StringVarP(&o.format, "output", "o", format, "format: "+strings.Join(formats, ", "))
	completeFlag(cmd, "output", func() []string { return formats })
	if format == "" {
		cmd.Flags().BoolVar(&o.noHeaders, "no-headers", false, "print only the rows of the table")
	}
	cmd.PreRunE = func(*cobra.Command, []string) error {
		_, err := o.printer(false)
		return err
	}
	return o
}

func (o *outputFlags) forPeople() bool { return o.format == "" || o.format == wide }

func (o *outputFlags) printer(withNamespace bool) (printers.ResourcePrinter, error) {
	byFormat := map[string]printers.ResourcePrinter{
		"json": &printers.JSONPrinter{}, "yaml": &printers.YAMLPrinter{}, "name": &printers.NamePrinter{},
	}
	switch template, isPath := strings.CutPrefix(o.format, "jsonpath="); {
	case o.forPeople():
		return printers.NewTablePrinter(
			printers.PrintOptions{NoHeaders: o.noHeaders, Wide: o.format == wide, WithNamespace: withNamespace}), nil
	case byFormat[o.format] != nil:
		return byFormat[o.format], nil
	case isPath && template != "":
		printer, err := printers.NewJSONPathPrinter(template)
		if err != nil {
			return nil, fmt.Errorf("parse --output %s: %w", o.format, err)
		}
		printer.AllowMissingKeys(true)
		return printer, nil
	}
	return nil, fmt.Errorf("--output is %q: give %s", o.format, strings.Join(formats, ", "))
}

// print prints a table for people, or an object for programs. It returns true if more text for people can follow.
func (o *outputFlags) print(w io.Writer, object any, t *metav1.Table, withNamespace bool) (more bool, err error) {
	printer, err := o.printer(withNamespace)
	if err != nil {
		return false, err
	}
	objects := []runtime.Object{t}
	switch {
	case o.forPeople():
	case o.format == "name":
		objects = nil
		for _, row := range t.Rows {
			objects = append(objects, row.Object.Object)
		}
	default:
		text, err := json.Marshal(object)
		if err != nil {
			return false, fmt.Errorf("encode the output: %w", err)
		}
		objects = []runtime.Object{&runtime.Unknown{Raw: withConnection(text, connectionOf(w))}}
	}
	for _, object := range objects {
		if err := printer.PrintObj(object, w); err != nil {
			return false, fmt.Errorf("print the output: %w", err)
		}
	}
	return o.forPeople() && !o.noHeaders, nil
}

// newTable returns a table without rows. The columns after the first ones are only printed with -o wide.
func newTable(first int, columns ...string) *metav1.Table {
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

// records returns the rows for programs, by the names of the columns.
func records(t *metav1.Table) []map[string]any {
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

// newRow returns the row of an object, such as "apps/v1 Deployment".
func newRow(kind, namespace, name string, cells ...string) metav1.TableRow {
	object := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	object.APIVersion, object.Kind, _ = strings.Cut(kind, " ")
	row := metav1.TableRow{Object: runtime.RawExtension{Object: object}}
	for _, cell := range cells {
		row.Cells = append(row.Cells, cmp.Or(oneLine(cell), "<none>"))
	}
	return row
}

const daemonKind = "apps/v1 Deployment"
