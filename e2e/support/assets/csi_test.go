package assets

import (
	"archive/tar"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// archiveOf returns an archive that names an image, and has nothing else.
func archiveOf(t *testing.T, image string) string {
	t.Helper()
	var archive bytes.Buffer
	manifest := `[{"RepoTags":["` + image + `"]}]`
	writer := tar.NewWriter(&archive)
	require.NoError(t, writer.WriteHeader(&tar.Header{Name: "manifest.json", Size: int64(len(manifest))}))
	_, err := writer.Write([]byte(manifest))
	require.NoError(t, err)
	require.NoError(t, writer.Close())
	return archive.String()
}

func TestMissingInputOfTheCSIDriverIsNamed(t *testing.T) {
	const program = "\x7fELF"
	names := strings.Fields("cephcsi ceph-csi-operator csi-attacher csi-node-driver-registrar csi-provisioner " +
		"csi-resizer csi-snapshotter")
	for name, tc := range map[string]struct {
		// The directory has all programs, except that of the resizer. files adds to them.
		files map[string]string
		want  string
	}{
		"only programs": {files: map[string]string{"csi-resizer": program}},
		"programs and images": {
			files: map[string]string{"csi-resizer.tar": archiveOf(t, "example.com/csi-resizer:v1")},
		},
		"a sidecar is missing": {want: "neither csi-resizer.tar nor the program csi-resizer"},
		"a script":             {files: map[string]string{"csi-resizer": "#!/bin/sh"}, want: "isn't a program"},
		"not an archive":       {files: map[string]string{"csi-resizer.tar": "text"}, want: "isn't the archive"},
		"another version": {
			files: map[string]string{"csi-resizer.tar": archiveOf(t, "example.com/csi-resizer:v1.1")},
			want:  "doesn't have the image example.com/csi-resizer:v1.",
		},
		"an image and its program": {
			files: map[string]string{"csi-resizer": program, "csi-resizer.tar": ""}, want: "has both",
		},
		"a release without the image": {
			files: map[string]string{"images.txt": "example.com/other:v1"}, want: "doesn't list an image cephcsi",
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(name, content string) {
				require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
			}
			var images strings.Builder
			for _, name := range names {
				images.WriteString("example.com/" + name + ":v1\n")
				if name != "csi-resizer" {
					write(name, program)
				}
			}
			write("images.txt", images.String())
			for name, content := range tc.files {
				write(name, content)
			}
			out, err := exec.Command("./csi.sh", "--check", dir, dir).CombinedOutput()
			if tc.want == "" {
				require.NoError(t, err, "%s", out)
				return
			}
			require.Error(t, err)
			require.Contains(t, string(out), tc.want)
			require.Contains(t, string(out), "Set CSI=PATH")
		})
	}
}
