// Command image packs a static program as a container image, without a container engine or a base image. It writes an
// OCI archive, which `docker load` also supports. The same program gives the same archive. With -push, it also
// pushes the image and writes manifests that name it.
package main

import (
	"flag"
	"fmt"
	"os"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

func main() {
	binary := flag.String("binary", "bin/linux-amd64/rook-clusterset", "static program for Linux")
	license := flag.String("license", "LICENSE", "licence")
	notices := flag.String("notices", "bin/linux-amd64/THIRD_PARTY_NOTICES", "output of hack/notices")
	arch := flag.String("arch", "amd64", "architecture of the program")
	reference := flag.String("reference", "", "name of the image, with its tag")
	out := flag.String("o", "bin/rook-clusterset-image.tar", "archive to write")
	target := flag.String("push", "", "name under which to push the image, by default with the tag of -reference")
	manifests := flag.String("manifests", "manifests", "directory with the manifests that name -reference")
	manifestsOut := flag.String("manifests-out", "bin/manifests", "directory for the manifests of the pushed image")
	flag.Parse()
	image, err := run(*binary, *license, *notices, *arch, *reference, *out)
	if err == nil && *target != "" {
		err = publish(image, *reference, *target, *manifests, *manifestsOut)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "error: %v\n", err)
		os.Exit(1)
	}
}

func run(binary, license, notices, arch, reference, out string) (v1.Image, error) {
	files, err := contents(binary, license, notices)
	if err != nil {
		return nil, err
	}
	image, err := build(files, arch, reference)
	if err != nil {
		return nil, fmt.Errorf("build the image: %w", err)
	}
	if err := writeArchive(out, image, reference); err != nil {
		return nil, fmt.Errorf("write %s: %w", out, err)
	}
	digest, err := image.Digest()
	if err != nil {
		return nil, fmt.Errorf("name the image: %w", err)
	}
	info, err := os.Stat(out)
	if err != nil {
		return nil, fmt.Errorf("measure %s: %w", out, err)
	}
	fmt.Printf("%s: %s@%s, %.1f MB\n", out, reference, digest, float64(info.Size())/1e6)
	return image, nil
}
