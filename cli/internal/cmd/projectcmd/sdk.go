package projectcmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/exec/python/shim"
)

// SDK is belfry sdk.
func SDK() cmdkit.Command {
	return cmdkit.Command{
		Name: "sdk", Usage: "write the Python wheel valstorm into a directory: types, tests of functions, and a client",
		Argument: "DIR",
		Example:  `pip install "$(belfry sdk wheels)"`,
		Run:      writeWheel,
	}
}

func writeWheel(_ context.Context, s *cmdkit.Session) error {
	name, content, err := shim.Wheel(s.Version)
	if err != nil {
		return err
	}
	dir := s.Arg()
	path := filepath.Join(dir, name)

	err = os.MkdirAll(dir, 0o755)
	if err == nil {
		err = os.WriteFile(path, content, 0o644)
	}
	if err != nil {
		return fmt.Errorf("cannot write the wheel (%w): name a directory that you may write", err)
	}
	return s.Term.Print(path + "\n")
}
