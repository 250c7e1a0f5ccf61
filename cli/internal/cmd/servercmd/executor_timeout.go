//go:build !windows

package servercmd

import (
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/server"
)

func executorTimeoutFlag(cfg *server.Config) bind.Flag {
	const usage = "let a silent executor keep its runs for this `DURATION`; after a crash they start again in 5s"
	return bind.Parsed(&cfg.ExecutorTimeout, "executor-timeout", usage, readExecutorTimeout).Default("60s")
}

func readExecutorTimeout(v bind.Value) (time.Duration, error) {
	timeout, err := v.Duration()
	if err == nil && timeout < wire.LostAfter {
		return 0, input.Usagef("--executor-timeout %s is too short: use %s or more", v.Text, wire.LostAfter)
	}
	return timeout, err
}
