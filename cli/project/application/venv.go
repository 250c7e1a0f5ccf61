package application

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// This file finds the Python of the virtual environment into which the program's wheel was installed.

const fromPath = "python3"

// DefaultPython returns the default of --python: the Python of the program's virtual environment, even if that is not
// activated. For any other installation it returns "python3".
func DefaultPython() string {
	program, err := os.Executable()
	if err != nil {
		return fromPath
	}
	return pythonOf(program)
}

func pythonOf(program string) string {
	program, err := filepath.EvalSymlinks(program)
	if err != nil {
		return fromPath
	}

	scripts := filepath.Dir(program)
	root := os.DirFS(filepath.Dir(scripts))
	python := "python3"
	packages := "lib*/*/site-packages"
	if runtime.GOOS == "windows" {
		python = "python.exe"
		packages = "Lib/site-packages"
	}

	// A program that was only copied into an environment keeps the Python of PATH.
	if !contains(root, "pyvenv.cfg") || !contains(root, packages+"/belfry-*.dist-info") {
		return fromPath
	}

	// uv tool and pipx make an environment for the program alone, so the user's packages are elsewhere.
	if contains(root, "uv-receipt.toml") || contains(root, "pipx_metadata.json") {
		if _, err := exec.LookPath(fromPath); err == nil {
			return fromPath
		}
	}
	return filepath.Join(scripts, python)
}

func contains(dir fs.FS, pattern string) bool {
	found, _ := fs.Glob(dir, pattern) // the patterns are valid
	return len(found) > 0
}
