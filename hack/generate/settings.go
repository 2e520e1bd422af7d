package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

// writeSettings writes the table of settings for the policy that checks Namespaces. JSON is also a map in CEL.
func writeSettings() error {
	table := map[string]map[string]string{}
	for _, key := range settings.Keys() {
		table[key.Name] = map[string]string{
			"place": string(key.Place), "pattern": "^(" + key.Pattern + ")$", "allowed": key.Allowed,
		}
		if key.Removal != nil {
			table[key.Name]["default"] = key.Removal.Default
			table[key.Name]["effect"] = key.Removal.Effect
		}
	}
	text, err := json.MarshalIndent(table, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the table of settings: %w", err)
	}
	return write(filepath.Join(chart, "files", "namespace-settings.json"), string(text)+"\n")
}
