package main

import (
	"os"
	"path/filepath"
	"text/template"
)

var krewManifest = template.Must(template.New("").Parse(`apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: rook-clusterset
spec:
  version: {{.Version}}
  homepage: {{.Home}}
  shortDescription: {{.Summary}}
  description: |
    Checks the requirements of rook-clusterset, shows the global IP of each mon
    and OSD, and tests the connections from a peer cluster.
  platforms:
{{- range .Archives}}
    - selector: {matchLabels: {os: {{.OS}}, arch: {{.Arch}}}}
      uri: {{$.Home}}/releases/download/{{$.Version}}/{{.Name}}
      sha256: {{.Sum}}
      bin: {{.Program}}
{{- end}}
`))

// writeKrewManifest writes the manifest for `kubectl krew install --manifest`. The archives must exist in the
// directory.
func writeKrewManifest(programs []program, version, out string) error {
	type archive struct{ OS, Arch, Name, Sum, Program string }
	var archives []archive
	for _, p := range programs {
		name := p.packed(version, p.archiveSuffix())
		sum, err := checksum(filepath.Join(out, name))
		if err != nil {
			return err
		}
		archives = append(archives, archive{p.os, p.arch, name, sum, p.name()})
	}
	target, err := os.Create(filepath.Join(out, "krew-"+version+".yaml"))
	if err != nil {
		return err
	}
	defer target.Close() //nolint:errcheck // Execute reports failed writes.
	return krewManifest.Execute(target,
		map[string]any{"Version": version, "Home": home, "Summary": summary, "Archives": archives})
}
