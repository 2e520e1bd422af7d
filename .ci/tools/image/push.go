package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// publish pushes the image to target, and copies the manifests to the directory out with that image in place of
// reference. The copies name it by its digest, so that applying them replaces the pods even if the tag is the same.
func publish(image v1.Image, reference, target, manifests, out string) error {
	if !strings.Contains(path.Base(target), ":") {
		target += reference[strings.LastIndexByte(reference, ':'):]
	}
	// Without strict validation, a name that lacks its registry would be pushed to Docker Hub.
	tag, err := name.NewTag(target, name.StrictValidation)
	if err != nil {
		return fmt.Errorf("%s isn't a name like registry.example/rook-clusterset: %w", target, err)
	}
	digest, err := image.Digest()
	if err != nil {
		return fmt.Errorf("name the image: %w", err)
	}
	pushed := target + "@" + digest.String()
	copies, err := withImage(manifests, reference, pushed)
	if err != nil {
		return err
	}
	if err := remote.Write(tag, image, remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
		return fmt.Errorf("push %s, with the credentials of docker login or podman login if there are any: %w",
			target, err)
	}
	if err := os.MkdirAll(out, 0o755); err != nil {
		return err
	}
	for file, text := range copies {
		if err := os.WriteFile(filepath.Join(out, file), []byte(text), 0o644); err != nil {
			return err
		}
	}
	fmt.Printf("Pushed %s\nThe manifests in %s name this image. To select it with Helm, add:\n", pushed, out)
	fmt.Printf("    --set image.repository=%s --set image.digest=%s\n", tag.Context().Name(), digest)
	return nil
}

// withImage returns the manifests of a directory by their file names, with another image in place of reference.
func withImage(directory, reference, image string) (map[string]string, error) {
	files, err := filepath.Glob(filepath.Join(directory, "*.yaml"))
	if err != nil {
		return nil, err
	}
	line, isNamed := " image: "+reference+"\n", false
	copies := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		isNamed = isNamed || strings.Contains(string(text), line)
		copies[filepath.Base(file)] = strings.ReplaceAll(string(text), line, " image: "+image+"\n")
	}
	if !isNamed {
		return nil, fmt.Errorf("no manifest in %s names the image %s: run make generate", directory, reference)
	}
	return copies, nil
}
