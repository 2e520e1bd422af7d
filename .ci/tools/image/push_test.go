package main

import (
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/validate"
	"github.com/stretchr/testify/require"
)

const manifests = "../../../manifests"

// shippedVersion returns the tag of the image in the manifests, and the image's whole name.
func shippedVersion(t *testing.T) (version, image string) {
	t.Helper()
	text, err := os.ReadFile("../../../VERSION")
	require.NoError(t, err)
	version = strings.TrimSpace(string(text))
	return version, "ghcr.io/rook-clusterset/rook-clusterset:" + version
}

// serve returns the host and port of a server on the loopback interface.
func serve(t *testing.T, handler http.Handler) string {
	t.Helper()
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestManifestsNameThePushedImage(t *testing.T) {
	version, shipped := shippedVersion(t)
	image, _ := fromLayout(t, packed(t))
	host := serve(t, registry.New(registry.Logger(log.New(t.Output(), "", 0))))
	for title, c := range map[string]struct{ target, tagged string }{
		"without a tag": {host + "/team/storage", host + "/team/storage:" + version},
		"with a tag":    {host + "/storage:trial", host + "/storage:trial"},
	} {
		t.Run(title, func(t *testing.T) {
			out := filepath.Join(t.TempDir(), "manifests")
			require.NoError(t, publish(image, shipped, c.target, manifests, out))
			require.FileExists(t, filepath.Join(out, "keep-addresses.yaml"))
			for _, file := range []string{"install.yaml", "agent.yaml"} {
				text, err := os.ReadFile(filepath.Join(out, file))
				require.NoError(t, err)
				require.NotContains(t, string(text), shipped)
				named := regexp.MustCompile(regexp.QuoteMeta(c.tagged) + `@sha256:\w+`).Find(text)
				for _, text := range []string{string(named), c.tagged} {
					reference, err := name.ParseReference(text)
					require.NoError(t, err, file)
					pulled, err := remote.Image(reference)
					require.NoError(t, err, file)
					require.NoError(t, validate.Image(pulled))
				}
			}
		})
	}
}

func TestNoManifestIsWrittenUnlessTheImageIsPushed(t *testing.T) {
	_, shipped := shippedVersion(t)
	image, _ := fromLayout(t, packed(t))
	host := serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
	}))
	for title, c := range map[string]struct{ reference, target, says string }{
		"the registry refuses":       {shipped, host + "/storage", "docker login"},
		"the name has no registry":   {shipped, "storage", "isn't a name like"},
		"the manifests are outdated": {shipped + "-next", host + "/storage", "run make generate"},
	} {
		t.Run(title, func(t *testing.T) {
			out := filepath.Join(t.TempDir(), "manifests")
			require.ErrorContains(t, publish(image, c.reference, c.target, manifests, out), c.says)
			require.NoDirExists(t, out)
		})
	}
}
