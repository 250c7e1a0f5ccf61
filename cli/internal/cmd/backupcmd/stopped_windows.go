package backupcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/textfile"
)

func backupStopped(context.Context, *cmdkit.Session, string) error { return textfile.ErrWindows }
