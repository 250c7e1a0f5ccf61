package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/exec/python/shim"
)

func sdkVerb() verb {
	return verb{
		name: "sdk", usage: "write the Python wheel valstorm into a directory: types, tests of functions, and a client",
		argument: "DIR",
		example:  `pip install "$(belfry sdk wheels)"`,
		do:       writeWheel,
	}
}

func writeWheel(_ context.Context, s *session) error {
	name, content, err := shim.Wheel(version())
	if err != nil {
		return err
	}
	dir := s.line.arg()
	path := filepath.Join(dir, name)
	if err = os.MkdirAll(dir, 0o755); err == nil {
		err = os.WriteFile(path, content, 0o644)
	}
	if err != nil {
		return fmt.Errorf("cannot write the wheel (%w): name a directory that you may write", err)
	}
	return s.term.print(path + "\n")
}
