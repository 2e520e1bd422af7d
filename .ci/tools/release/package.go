package main

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/goreleaser/nfpm/v2"
	_ "github.com/goreleaser/nfpm/v2/deb" // registers the format
	"github.com/goreleaser/nfpm/v2/files"
	_ "github.com/goreleaser/nfpm/v2/rpm" // registers the format
)

// writePackage writes a deb or rpm package with the program, its completion and the license.
func writePackage(format string, p program, licensePath, version string, at time.Time, out string) error {
	packager, err := nfpm.Get(format)
	if err != nil {
		return err
	}
	file := func(source, destination string, mode os.FileMode) *files.Content {
		return &files.Content{
			Source: source, Destination: destination, FileInfo: &files.ContentFileInfo{Mode: mode, MTime: at},
		}
	}
	link := file(pluginName, "/usr/bin/"+completionName, 0o777)
	link.Type = files.TypeSymlink
	info := nfpm.WithDefaults(&nfpm.Info{
		Name: packageName, Arch: p.arch, Version: version, MTime: at, DisableGlobbing: true,
		Maintainer: "The rook-clusterset authors <" + home + ">", Homepage: home, License: license,
		Description: summary,
		Overridables: nfpm.Overridables{
			Contents: files.Contents{
				file(p.path, "/usr/bin/"+pluginName, 0o755), link,
				file(licensePath, "/usr/share/doc/"+packageName+"/copyright", 0o644),
			},
			RPM: nfpm.RPM{BuildHost: "localhost"},
		},
	})
	if err := nfpm.PrepareForPackager(info, format); err != nil {
		return err
	}
	target, err := os.Create(filepath.Join(out, p.packed(version, "."+format)))
	if err != nil {
		return err
	}
	return errors.Join(packager.Package(info, target), target.Close())
}
