package servercmd

import (
	"context"
	"io"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
)

// Commands are the commands that run a node or an executor on other systems.
func Commands() []cmdkit.Command {
	return []cmdkit.Command{unsupported("up"), unsupported("dev"), unsupported("node"), unsupported("exec"), unsupported("restore"), unsupported("upgrade")}
}

// ClusterInit is belfry cluster init.
func ClusterInit() cmdkit.Command { return unsupported("init") }

// ClusterKey is belfry cluster key.
func ClusterKey() cmdkit.Command { return unsupported("key") }

// ClusterSecrets is belfry cluster secrets.
func ClusterSecrets() cmdkit.Command { return unsupported("secrets") }

// Rehearse is belfry function rehearse.
func Rehearse() cmdkit.Command {
	cmd := unsupported("rehearse")
	cmd.Argument = "[FILE]"
	cmd.Run = func(context.Context, *cmdkit.Session) error {
		return cmderr.Usagef("functions do not run on Windows: rehearse them on Linux or macOS, such as in WSL")
	}
	return cmd
}

// ServeJudge fails, since no node runs on Windows.
func ServeJudge(context.Context, io.Reader, io.Writer) error { return cmderr.ErrWindows }

func unsupported(name string) cmdkit.Command {
	return cmdkit.Command{
		Name: name, Usage: "not on Windows: Belfry runs on Linux and macOS", Example: "belfry --nats nats://127.0.0.1:4222 cluster status",
		Run: func(context.Context, *cmdkit.Session) error { return cmderr.ErrWindows },
	}
}
