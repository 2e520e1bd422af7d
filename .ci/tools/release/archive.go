package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

func (p program) archiveSuffix() string {
	if p.os == "windows" {
		return ".zip"
	}
	return ".tar.gz"
}

type file struct {
	name    string
	mode    os.FileMode
	content []byte
}

// completion is a script and not a link, because krew rejects archives with links.
const completion = "#!/bin/sh\nexec " + pluginName + " __complete \"$@\"\n"

// archive packs the program and the license, as .zip for Windows, and with the completion as .tar.gz for other
// platforms.
func archive(p program, terms []byte, version string, at time.Time, out string) error {
	content, err := os.ReadFile(p.path)
	if err != nil {
		return fmt.Errorf("read the program: %w", err)
	}
	files := []file{{name: "LICENSE", mode: 0o644, content: terms}, {name: p.name(), mode: 0o755, content: content}}
	write := writeZip
	if p.os != "windows" {
		write, files = writeTar, append(files, file{name: completionName, mode: 0o755, content: []byte(completion)})
	}
	target, err := os.Create(filepath.Join(out, p.packed(version, p.archiveSuffix())))
	if err != nil {
		return err
	}
	return errors.Join(write(target, files, at), target.Close())
}

func writeTar(target io.Writer, files []file, at time.Time) error {
	// Without a name and a time, the gzip header is always the same.
	compressed := gzip.NewWriter(target)
	writer := tar.NewWriter(compressed)
	for _, f := range files {
		header := &tar.Header{
			Typeflag: tar.TypeReg, Name: f.name, Mode: int64(f.mode), Size: int64(len(f.content)), ModTime: at,
			Format: tar.FormatPAX,
		}
		if err := writer.WriteHeader(header); err != nil {
			return err
		}
		if _, err := writer.Write(f.content); err != nil {
			return err
		}
	}
	return errors.Join(writer.Close(), compressed.Close())
}

func writeZip(target io.Writer, files []file, at time.Time) error {
	writer := zip.NewWriter(target)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: at}
		header.SetMode(f.mode)
		entry, err := writer.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := entry.Write(f.content); err != nil {
			return err
		}
	}
	return writer.Close()
}
