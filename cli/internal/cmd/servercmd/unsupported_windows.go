package servercmd

import (
	"context"
	"io"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

// Up is belfry up.
func Up() cmdkit.Command { return unsupported("up") }

// Dev is belfry dev.
func Dev() cmdkit.Command { return unsupported("dev") }

// Node is belfry node.
func Node() cmdkit.Command { return unsupported("node") }

// Exec is belfry exec.
func Exec() cmdkit.Command { return unsupported("exec") }

// Restore is belfry restore.
func Restore() cmdkit.Command { return unsupported("restore") }

// Upgrade is belfry upgrade.
func Upgrade() cmdkit.Command { return unsupported("upgrade") }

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
		return input.Usagef("functions do not run on Windows: rehearse them on Linux or macOS, such as in WSL")
	}
	return cmd
}

// ServeJudge fails, since no node runs on Windows.
func ServeJudge(context.Context, io.Reader, io.Writer) error { return input.ErrWindows }

func unsupported(name string) cmdkit.Command {
	return cmdkit.Command{
		Name: name, Usage: "not on Windows: Belfry runs on Linux and macOS", Example: "belfry --nats nats://127.0.0.1:4222 cluster status",
		Run: func(context.Context, *cmdkit.Session) error { return input.ErrWindows },
	}
}
