package output

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/printers"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Wide is the format that adds more columns to a table.
const Wide = "wide"

var (
	formats = []string{"json", "yaml", "name", "jsonpath=TEMPLATE", Wide}
	// formatsWithoutTable are those of a command that doesn't print a table.
	formatsWithoutTable = []string{"json", "yaml", "jsonpath=TEMPLATE"}
)

// Flags are the flags of kubectl for the output, without Go templates: they would make the program half as large
// again.
type Flags struct {
	Format    string
	NoHeaders bool
	// Verbose is for a command that adds a flag of this name.
	Verbose bool
	// own are the formats that the command prints itself.
	own []string
}

// AddFlags adds the flags. A command without a default format prints text for people, which can have a table.
// own are further formats, for which the command doesn't call Print.
func AddFlags(cmd *cobra.Command, format string, own ...string) *Flags {
	o := &Flags{own: own}
	cmd.Flags().StringVarP(&o.Format, "output", "o", format, "output format: "+strings.Join(o.formats(), ", "))
	CompleteFlag(cmd, "output", o.formats)
	if format == "" {
		cmd.Flags().BoolVar(&o.NoHeaders, "no-headers", false, "print only the rows of the table")
	}
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if slices.Contains(own, o.Format) {
			return nil
		}
		_, err := o.printer(false)
		return err
	}
	return o
}

func (o *Flags) formats() []string { return slices.Concat(formats, o.own) }

// AddFlagsWithoutTable adds the flag for a command that prints lines of text for people, or else an object for
// programs. Such a command only calls Print if ForPeople is false, and doesn't pass a table.
func AddFlagsWithoutTable(cmd *cobra.Command) *Flags {
	o := &Flags{}
	list := strings.Join(formatsWithoutTable, ", ")
	cmd.Flags().StringVarP(&o.Format, "output", "o", "", "output format: "+list)
	CompleteFlag(cmd, "output", func() []string { return formatsWithoutTable })
	cmd.PreRunE = func(*cobra.Command, []string) error {
		name, _, _ := strings.Cut(o.Format, "=")
		if o.Format != "" && name != "jsonpath" && !slices.Contains(formatsWithoutTable, o.Format) {
			return fmt.Errorf("--output is %q, but it must be one of %s", o.Format, list)
		}
		_, err := o.printer(false)
		return err
	}
	return o
}

// ForPeople returns whether the user wants text and tables, rather than a format for programs.
func (o *Flags) ForPeople() bool { return o.Format == "" || o.Format == Wide }

func (o *Flags) printer(withNamespace bool) (printers.ResourcePrinter, error) {
	byFormat := map[string]printers.ResourcePrinter{
		"json": &printers.JSONPrinter{}, "yaml": &printers.YAMLPrinter{}, "name": &printers.NamePrinter{},
	}
	switch template, isPath := strings.CutPrefix(o.Format, "jsonpath="); {
	case o.ForPeople():
		return printers.NewTablePrinter(
			printers.PrintOptions{NoHeaders: o.NoHeaders, Wide: o.Format == Wide, WithNamespace: withNamespace}), nil
	case byFormat[o.Format] != nil:
		return byFormat[o.Format], nil
	case isPath && template != "":
		printer, err := printers.NewJSONPathPrinter(template)
		if err != nil {
			return nil, fmt.Errorf("parse --output %s: %w", o.Format, err)
		}
		printer.AllowMissingKeys(true)
		return printer, nil
	}
	return nil, fmt.Errorf("--output is %q, but it must be one of %s", o.Format, strings.Join(o.formats(), ", "))
}

// Print prints a table for people, or an object for programs. It returns true if more text for people can follow.
// The commands in each advice.Text of the object get the connection flags.
func (o *Flags) Print(w io.Writer, object any, t *metav1.Table, withNamespace bool) (more bool, err error) {
	printer, err := o.printer(withNamespace)
	if err != nil {
		return false, err
	}
	objects := []runtime.Object{t}
	switch {
	case o.ForPeople():
	case o.Format == "name":
		objects = nil
		for _, row := range t.Rows {
			objects = append(objects, row.Object.Object)
		}
	default:
		addFlags := jsonv2.MarshalFunc(func(text advice.Text) ([]byte, error) {
			return json.Marshal(withConnection(text, connectionOf(w)))
		})
		text, err := jsonv2.Marshal(object, json.DefaultOptionsV1(), jsonv2.WithMarshalers(addFlags))
		if err != nil {
			return false, fmt.Errorf("encode the output: %w", err)
		}
		objects = []runtime.Object{&runtime.Unknown{Raw: text}}
	}
	for _, object := range objects {
		if err := printer.PrintObj(object, w); err != nil {
			return false, fmt.Errorf("print the output: %w", err)
		}
	}
	return o.ForPeople() && !o.NoHeaders, nil
}
