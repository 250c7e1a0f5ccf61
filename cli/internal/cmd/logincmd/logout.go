package logincmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
)

// Logout is belfry logout.
func Logout() cmdkit.Command {
	return cmdkit.Command{
		Name: "logout", Usage: "delete the saved login: its address and its token", Example: "belfry logout",
		Run: func(_ context.Context, s *cmdkit.Session) error {
			path, err := connection.LoginPath()
			if err != nil {
				return err
			}
			switch info, err := os.Stat(path); {
			case errors.Is(err, fs.ErrNotExist), err == nil && !info.Mode().IsRegular():
				s.Term.Note("there is no saved login")
				return nil
			case os.Remove(path) != nil:
				return fmt.Errorf("cannot delete %s: check the permissions of its folder", path)
			}
			s.Term.Note(`logged out: the token stays valid until "belfry user token delete" revokes it`)
			return nil
		},
	}
}
