package rbd

import (
	"embed"
	"encoding/json"
	"io/fs"
	"strings"
)

// modules holds the Python modules that make up the script.
//
//go:embed ops/*.py
var modules embed.FS

// bootstrap is the command that python3 is started with. It reads a program from the first line of its standard input,
// and leaves the rest to ops/loader.py. An argument would become part of the URL of the exec request, which would put
// the whole script in the audit log of the API server.
const bootstrap = `import json, sys; PROGRAM = json.loads(sys.stdin.readline()); ` +
	`exec(compile(PROGRAM["modules"]["ops.loader"], "ops/loader.py", "exec"))`

// program is the first line of the script's input.
type program struct {
	// Modules maps the name of each module, such as "ops.server", to its source code.
	Modules map[string]string `json:"modules"`
}

// encodeProgram returns the program as JSON. It ignores errors, because neither reading embedded files nor encoding
// strings can fail.
func encodeProgram() []byte {
	sources := map[string]string{}
	files, _ := fs.Glob(modules, "ops/*.py")
	for _, file := range files {
		source, _ := modules.ReadFile(file)
		name := strings.ReplaceAll(strings.TrimSuffix(file, ".py"), "/", ".")
		sources[name] = string(source)
	}
	line, _ := json.Marshal(program{Modules: sources})
	return line
}
