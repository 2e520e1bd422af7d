// Command release packs the kubectl plugin for each platform, and writes a manifest for krew, an SBOM and the checksums
// of all files. The same programs give the same files.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	// pluginName is the name that kubectl needs to run `kubectl rook-clusterset`.
	pluginName = "kubectl-rook_clusterset"
	// completionName is the name of the program that kubectl runs to complete the arguments of the plugin.
	completionName = "kubectl_complete-rook_clusterset"
	// packageName has no underscore, because the names of deb packages cannot have one.
	packageName = "kubectl-rook-clusterset"
	home        = "https://github.com/rook-clusterset/rook-clusterset"
	summary     = "Check and show the global IPs of Rook's mons and OSDs"
)

type program struct {
	os, arch, path string
}

// name is the name of the program in its archive.
func (p program) name() string {
	if p.os == "windows" {
		return pluginName + ".exe"
	}
	return pluginName
}

// packed returns the name of a file that contains the program.
func (p program) packed(version, suffix string) string {
	return fmt.Sprintf("%s-%s-%s-%s%s", pluginName, version, p.os, p.arch, suffix)
}

func main() {
	programs := flag.String("programs", "", "directory with a program in OS-ARCH/ for each platform")
	license := flag.String("license", "LICENSE", "licence")
	version := flag.String("version", "", "version of the release")
	at := flag.Int64("time", 0, "time of the release in seconds since the epoch")
	out := flag.String("o", "dist", "directory of the release")
	flag.Parse()
	if err := run(*programs, *license, *version, time.Unix(*at, 0).UTC(), *out); err != nil {
		fmt.Fprintf(os.Stderr, "error: %v\n", err)
		os.Exit(1)
	}
}

func run(dir, license, version string, at time.Time, out string) error {
	programs, err := find(dir)
	if err != nil {
		return err
	}
	terms, err := os.ReadFile(license)
	if err != nil {
		return fmt.Errorf("read the licence: %w", err)
	}
	for _, p := range programs {
		if err := archive(p, terms, version, at, out); err != nil {
			return fmt.Errorf("pack the plugin for %s on %s: %w", p.os, p.arch, err)
		}
		if p.os != "linux" {
			continue
		}
		for _, format := range []string{"deb", "rpm"} {
			if err := writePackage(format, p, license, version, at, out); err != nil {
				return fmt.Errorf("write the %s package for %s: %w", format, p.arch, err)
			}
		}
	}
	if err := writeKrewManifest(programs, version, out); err != nil {
		return fmt.Errorf("write the manifest for krew: %w", err)
	}
	if err := writeBill(programs, version, at,
		filepath.Join(out, "rook-clusterset-"+version+".spdx.json")); err != nil {
		return fmt.Errorf("write the bill of materials: %w", err)
	}
	return writeChecksums(out)
}

// find returns the programs in a directory, sorted by platform.
func find(dir string) ([]program, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*-*", "*"))
	if err != nil {
		return nil, fmt.Errorf("look for programs in %s: %w", dir, err)
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("no program is in %s", dir)
	}
	slices.Sort(paths)
	var programs []program
	for _, path := range paths {
		system, arch, _ := strings.Cut(filepath.Base(filepath.Dir(path)), "-")
		programs = append(programs, program{os: system, arch: arch, path: path})
	}
	return programs, nil
}
