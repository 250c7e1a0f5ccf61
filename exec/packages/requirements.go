package packages

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/belfryhq/belfry/exec/packages/lock"
)

const requirementsFile = "dependencies.in"

// writeRequirements writes requirementsFile and the lists among the options into dir. It returns uv's flags for the options.
func writeRequirements(dir string, dependencies, options []string) (flags []string, _ error) {
	if err := cmp.Or(lock.CheckRequirements(dependencies), lock.CheckOptions(options)); err != nil {
		return nil, err
	}

	files := map[string][]string{requirementsFile: dependencies}
	for _, option := range options {
		key, value, _ := strings.Cut(option, "=")
		switch key {
		case "index": // Resolve compares it, and uv never gets it
		case "exclude-newer", "resolution", "prerelease", "fork-strategy":
			flags = append(flags, "--"+option)
		case "constraint-dependencies", "override-dependencies", "exclude-dependencies":
			file := key + ".in"
			if files[file] == nil {
				flags = append(flags, "--"+strings.TrimSuffix(key, "-dependencies")+"s", file)
			}
			files[file] = append(files[file], value)
		default:
			return nil, fmt.Errorf("this executor does not support tool.uv.%s: upgrade it", key)
		}
	}

	for name, lines := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			return nil, err
		}
	}
	return flags, nil
}
