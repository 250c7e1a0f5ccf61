package server

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// joinTimeout bounds the wait until the scheduler knows the node's own executor. That takes moments, but a machine
	// is slow while many nodes start at once.
	joinTimeout = time.Minute
	// executorTimeout bounds the stop of the node's own executor, besides Config.Grace.
	executorTimeout = 15 * time.Second
)

// startPython finds the interpreter, if the node has its own executor. The first run starts a worker.
func (n *Node) startPython() (exec.Runtime, error) {
	if n.cfg.NoExec {
		return nil, nil
	}
	runtime, err := python.New(python.Config{
		Python: n.cfg.Python, Sandbox: python.Level(n.cfg.Sandbox), Env: n.cfg.FunctionEnv, Secrets: n.cfg.FunctionSecrets,
		Read: n.cfg.Read, Write: n.cfg.Write, Packages: n.cfg.Packages, Dir: n.dir.Join("python"), Logger: n.cfg.Logger,
		MixedSecrets: n.cfg.MixedSecrets, IdleConnected: n.cfg.IdleConnected, NewInstallation: n.dir.Identity.Sandboxed, OnDemand: n.cfg.hasApp(),
		Protected: append([]string{n.dir.Path, n.cfg.BackupDir, n.cfg.ClusterKey, n.cfg.SecretsKey, n.cfg.ExecutorsKey, n.cfg.TLSKey}, n.cfg.Protected...),
	})
	if err != nil {
		return nil, err
	}
	n.variables.OnReload(runtime.Reload)
	n.cfg.Logger.Info("functions run in a sandbox", "sandbox", string(runtime.Level()), "python", runtime.Version())
	n.onStop(func() {
		if err := runtime.Close(); err != nil {
			n.cfg.Logger.Warn("a Python process did not end: look for it and stop it", "error", err)
		}
	})
	return runtime, nil
}

// startExecutor starts the node's own executor, if it has one. It returns when the scheduler knows that executor
// and, in a cluster, those of other nodes. Without an executor the scheduler can neither start runs nor check
// code.
func (n *Node) startExecutor(ctx context.Context, runtime exec.Runtime) error {
	if !n.cfg.NoExec {
		if err := n.startOwnExecutor(ctx, n.executorConfig(), runtime); err != nil {
			return err
		}
	}
	if n.cfg.Cluster == nil {
		return nil
	}
	return n.scheduler.WaitHeartbeats(ctx)
}

func (n *Node) executorConfig() exec.Config {
	return exec.Config{
		Prefix: wire.Prefix(n.cfg.Prefix), Name: n.cfg.name(), Slots: n.cfg.Slots, Grace: n.cfg.Grace, NoGrace: n.cfg.NoGrace, HeartbeatEvery: n.cfg.Idle, LeaderSilence: leaderIdles * n.cfg.Idle, Stopping: n.life.Done(), Logger: n.cfg.Logger,
		Variables: n.variables, FlushMax: wire.LastReportsWait, Observer: n.cfg.RunObserver,
	}
}

func (n *Node) startOwnExecutor(ctx context.Context, cfg exec.Config, runtime exec.Runtime) error {
	conn, err := n.nats.ExecutorConn(cfg.Name)
	if err != nil {
		return err
	}
	executor, err := exec.New(cfg, conn, runtime)
	if err != nil {
		return err
	}
	if err := executor.Start(ctx); err != nil {
		return err
	}
	n.executors = append(n.executors, executor)
	n.onStop(n.stopExecutors)
	waiting, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if err := n.scheduler.WaitExecutor(waiting, cfg.Name); err != nil {
		return fmt.Errorf("the node's own executor did not join: %w", err)
	}
	return nil
}

// stopExecutors gives the runs of the node's own executors their grace. A second call does nothing.
func (n *Node) stopExecutors() {
	ctx, cancel := context.WithTimeout(context.Background(), n.cfg.grace()+executorTimeout)
	defer cancel()

	var stopping sync.WaitGroup
	for _, executor := range n.executors {
		stopping.Go(func() {
			if err := executor.Stop(ctx); err != nil {
				n.cfg.Logger.Warn("some runs did not end before the stop: they will start again", "error", err)
			}
		})
	}
	stopping.Wait()

	if n.app != nil {
		n.app.Close() // while its shutdown code can still enqueue
	}
}

// grace is Grace with its default, or 0 with NoGrace.
func (c Config) grace() time.Duration {
	return exec.Config{Grace: c.Grace, NoGrace: c.NoGrace}.WithDefaults().Grace
}
