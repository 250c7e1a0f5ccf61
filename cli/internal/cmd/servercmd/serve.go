//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/sys/machine"
	"github.com/belfryhq/belfry/node/server"
)

// StopTimeout bounds a clean stop, besides the grace for runs. The next start completes the rest from the log.
const StopTimeout = 30 * time.Second

// program is a *server.Node or a *standalone.Process.
type program interface {
	Start(context.Context) error
	Ready() string
	Reload() error
	Done() <-chan struct{}
	Err() error
	Stop(context.Context) error
}

// readyMax bounds the wait for the reader of standard output.
const readyMax = time.Second

// runNode runs a node until ctx ends.
func runNode(ctx context.Context, out io.Writer, cfg server.Config, hangups <-chan os.Signal, systemd *notifier) error {
	cfg.WaitsForCluster = systemd.waitsForCluster
	cfg.StartProgress = systemd.status
	limitHeap()

	n, err := server.New(cfg)
	if err != nil {
		return input.Usagef("%v", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go releaseMemory(ctx)
	fitCollector(ctx)
	return serve(ctx, out, cfg.Logger, n, StopTimeout+cfg.Grace, hangups, systemd)
}

// serve runs a server until ctx ends or it stops by itself. It prints "ready …" when the
// server is ready. timeout bounds a clean stop.
func serve(ctx context.Context, out io.Writer, log *slog.Logger, n program, timeout time.Duration, hangups <-chan os.Signal, systemd *notifier) error {
	machine.RelaxTimers()

	reloading, stopReloading := context.WithCancel(ctx)
	defer stopReloading()
	go reloadOn(reloading, hangups, n)

	stop := func() error {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
		defer cancel()
		return n.Stop(stopping)
	}
	if err := n.Start(ctx); err != nil {
		if ctx.Err() != nil {
			return stop() // interrupted before it was ready
		}
		return errors.Join(lasting(err), stop())
	}
	sayReady(out, log, n)
	systemd.ready()
	select {
	case <-ctx.Done():
		return stop()
	case <-n.Done():
		return errors.Join(n.Err(), stop())
	}
}

// lasting turns an error that every further start would have into one of the command line: a program that cannot be
// Python, a place that this user cannot write to, or data of another node or a later version. Its exit status tells
// service managers not to start Belfry again.
func lasting(err error) error {
	_, setting := errors.AsType[*python.SettingError](err)
	_, directory := errors.AsType[*server.LastingError](err)
	if setting || directory || slices.ContainsFunc([]error{fs.ErrPermission, syscall.EROFS, syscall.ENOTDIR, eventlog.ErrNewer}, func(lasts error) bool { return errors.Is(err, lasts) }) {
		return input.Usagef("%v", err)
	}
	return err
}

// sayReady prints the line "ready …". If standard output is full, or its reader has ended or
// hangs, the server goes on.
func sayReady(out io.Writer, log *slog.Logger, n program) {
	said := make(chan error, 1)
	go func() {
		_, err := fmt.Fprintln(out, "ready", n.Ready())
		said <- err
	}()
	var err error
	select {
	case err = <-said:
	case <-time.After(readyMax):
		err = errors.New("its reader hangs")
	}
	if err != nil {
		log.Warn("cannot print the line \"ready\" to standard output: the server goes on", "error", err)
	}
}
