package backupcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
)

func backupStopped(context.Context, *cmdkit.Session, string) error { return cmderr.ErrWindows }
