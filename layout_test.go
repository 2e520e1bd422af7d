package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// The linter silently ignores a rule whose files have moved, and a denied package that no longer exists.
func TestImportRulesNamePathsThatExist(t *testing.T) {
	const module = "github.com/rook-clusterset/rook-clusterset/"
	var config struct {
		Linters struct {
			Settings struct {
				Depguard struct {
					Rules map[string]struct {
						Files, Allow []string
						Deny         []struct{ Pkg string }
					}
				}
			}
		}
	}
	text, err := os.ReadFile(".golangci.yml")
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(text, &config))
	require.NotEmpty(t, config.Linters.Settings.Depguard.Rules)

	for name, rule := range config.Linters.Settings.Depguard.Rules {
		t.Run(name, func(t *testing.T) {
			for _, pattern := range rule.Files {
				if path, isPath := strings.CutPrefix(strings.TrimPrefix(pattern, "!"), "**/"); isPath {
					files, err := filepath.Glob(path)
					require.NoError(t, err)
					require.NotEmpty(t, files, "no file matches %s", pattern)
				}
			}
			packages := rule.Allow
			for _, denied := range rule.Deny {
				packages = append(packages, denied.Pkg)
			}
			for _, path := range packages {
				if directory, isOurs := strings.CutPrefix(path, module); isOurs {
					require.DirExists(t, strings.TrimSuffix(directory, "$"))
				}
			}
		})
	}
}
