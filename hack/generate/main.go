// Command generate writes the files that are derived from other sources, such as the manifests from the Helm chart and
// the reference pages from the code. The content of those pages belongs in package reference, and nothing here is part
// of the released program.
//
// Run it with go generate in the root of the repository.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/rook-clusterset/rook-clusterset/hack/reference"
)

func main() {
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	if err := errors.Join(writeVersion(), writeSettings()); err != nil {
		return err
	}
	if err := writeManifests(ctx); err != nil {
		return err
	}
	return writePages()
}

func writePages() error {
	page, err := reference.Page(".")
	if err != nil {
		return err
	}
	old, err := os.ReadFile("docs/reference/messages.md")
	if err != nil {
		return err
	}
	messages, err := reference.Messages(".", string(old))
	if err != nil {
		return err
	}
	api, err := reference.API(".")
	if err != nil {
		return err
	}
	return errors.Join(write("docs/reference/commands.md", page), write("docs/reference/messages.md", messages),
		write("docs/reference/api.md", api))
}

func write(file, text string) error {
	return os.WriteFile(file, []byte(text), 0o644) //nolint:gosec // The files of the repository are public.
}
