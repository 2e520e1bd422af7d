package assets

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha512"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// installPrograms writes programs that print the version of Kubernetes, and returns their directory.
func installPrograms(t *testing.T, version string) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"etcd", "kube-apiserver", "kubectl"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(script(version)), 0o755))
	}
	return dir
}

func script(version string) string { return "#!/bin/sh\necho Kubernetes " + version + "\n" }

// fakeMicromamba answers "create -qy -p DIRECTORY".
const fakeMicromamba = `#!/bin/sh
mkdir -p "$4/bin" && cd "$4/bin" || exit
printf '#!/bin/sh\necho Kubernetes v1.34.0\n' | tee etcd kube-apiserver kube-controller-manager kube-scheduler >kubelet
chmod +x *
`

// serveArchives serves an archive of these programs, as the download site of setup-envtest does, and returns the URL of
// the index.
func serveArchives(t *testing.T, version string) string {
	t.Helper()
	var archive bytes.Buffer
	compressed := gzip.NewWriter(&archive)
	files := tar.NewWriter(compressed)
	for _, name := range []string{"etcd", "kube-apiserver", "kubectl"} {
		text := script(version)
		require.NoError(
			t,
			files.WriteHeader(&tar.Header{
				Name: "controller-tools/envtest/" + name, Mode: 0o755, Size: int64(len(text)), Typeflag: tar.TypeReg,
			}))
		_, err := files.Write([]byte(text))
		require.NoError(t, err)
	}
	require.NoError(t, files.Close())
	require.NoError(t, compressed.Close())
	hash := sha512.Sum512(archive.Bytes())
	var server *httptest.Server
	server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/archive.tar.gz" {
			_, _ = w.Write(archive.Bytes())
			return
		}
		_, _ = fmt.Fprintf(
			w, "releases:\n  %[1]s:\n    envtest-%[1]s-%[2]s-%[3]s.tar.gz:\n      hash: %[4]s\n      selfLink: "+
				"%[5]s/archive.tar.gz\n",
			version, runtime.GOOS, runtime.GOARCH, hex.EncodeToString(hash[:]), server.URL)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestInstalledProgramsAreUsedBeforeDownloadedOnes(t *testing.T) {
	version, err := exec.Command("go", "-C", "apiserver", "list", "-m", "-f", "{{.Version}}", "k8s.io/kubernetes").
		Output()
	require.NoError(t, err)
	wanted := strings.TrimSpace(string(version))
	index := serveArchives(t, wanted)
	compiler, err := exec.LookPath("go")
	require.NoError(t, err)
	for name, tc := range map[string]struct {
		kubebuilderAssets, path string
		// conda asks for conda-forge's programs. micromamba is the script that takes the place of this program.
		conda, micromamba string
		want              string
	}{
		"KUBEBUILDER_ASSETS":         {kubebuilderAssets: "v1.33.0", path: "v1.32.0", want: "v1.33.0"},
		"PATH":                       {path: "v1.32.0", want: "v1.32.0"},
		"unsupported version":        {path: "v1.31.0", want: wanted},
		"nothing on this machine":    {want: wanted},
		"empty KUBEBUILDER_ASSETS":   {kubebuilderAssets: "none", want: wanted},
		"conda-forge":                {conda: "1", micromamba: fakeMicromamba, want: "v1.34.0"},
		"PATH before conda-forge":    {conda: "1", micromamba: fakeMicromamba, path: "v1.32.0", want: "v1.32.0"},
		"conda-forge only if asked":  {micromamba: fakeMicromamba, want: wanted},
		"conda-forge is unreachable": {conda: "1", micromamba: "#!/bin/sh\nexit 1\n", want: wanted},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("ROOK_CLUSTERSET_CACHE", t.TempDir())
			t.Setenv("ENVTEST_INDEX", index)
			t.Setenv("KUBEBUILDER_ASSETS", "")
			path := filepath.Dir(compiler) + ":/usr/bin:/bin"
			switch tc.kubebuilderAssets {
			case "":
			case "none":
				t.Setenv("KUBEBUILDER_ASSETS", t.TempDir())
			default:
				t.Setenv("KUBEBUILDER_ASSETS", installPrograms(t, tc.kubebuilderAssets))
			}
			if tc.path != "" {
				path = installPrograms(t, tc.path) + ":" + path
			}
			if tc.micromamba != "" {
				dir := t.TempDir()
				require.NoError(t, os.WriteFile(filepath.Join(dir, "micromamba"), []byte(tc.micromamba), 0o755))
				path = dir + ":" + path
			}
			t.Setenv("ROOK_CLUSTERSET_CONDA", tc.conda)
			t.Setenv("PATH", path)
			// A kubectl in /usr/bin would hide the download.
			for _, program := range []string{"etcd", "kube-apiserver"} {
				found, err := exec.Command("./program.sh", program).Output()
				require.NoError(t, err)
				printed, err := exec.Command(strings.TrimSpace(string(found)), "--version").Output()
				require.NoError(t, err)
				require.Equal(t, "Kubernetes "+tc.want+"\n", string(printed), program)
			}
		})
	}
}
