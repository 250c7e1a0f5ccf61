package backupcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

func backupStopped(context.Context, *cmdkit.Session, string) error { return input.ErrWindows }
