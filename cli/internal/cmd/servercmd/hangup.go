//go:build !windows

package servercmd

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/belfryhq/belfry/cli/internal/kit/envfile"
	"github.com/belfryhq/belfry/exec"
)

// catchHangups keeps SIGHUP from ending the process, for the rest of its life. A server's command calls it first: a signal
// waits in the channel until there is a server to reload.
func catchHangups() <-chan os.Signal {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	return hangups
}

// reloadOn reloads a server after each signal, until ctx ends.
func reloadOn(ctx context.Context, hangups <-chan os.Signal, n program) {
	for {
		select {
		case <-hangups:
			_ = n.Reload() // it logs its outcome
		case <-ctx.Done():
			return
		}
	}
}

// rereadVariables returns how a reload reads the files.
func rereadVariables(files envfile.Variables, log *slog.Logger) exec.ReadVariables {
	return func() (env, secrets map[string]string, err error) {
		newest := files
		newest.Secrets.Path, err = newestSecrets(files.Secrets.Path)
		if err != nil {
			return nil, nil, err
		}
		return newest.Read(log)
	}
}

// newestSecrets returns the file that a reload reads for --secrets-file. systemd copies a credential only when the service
// starts, and only root can read the original. So ExecReload of the units in node/deploy makes another copy.
func newestSecrets(path string) (string, error) {
	if !envfile.IsCredential(path) {
		return path, nil
	}

	renewed := os.Getenv("BELFRY_SECRETS_COPY")
	if _, err := os.Stat(renewed); err == nil {
		path = renewed
	}

	if original := os.Getenv("BELFRY_SECRETS_ORIGINAL"); isOutdated(path, original) {
		return "", fmt.Errorf("%s has changed, and the service reads only a copy: run systemctl reload for the service on its machine", original)
	}
	return path, nil
}

// isOutdated reports whether a file has changed since it was copied. It is false if either file is missing.
func isOutdated(copyPath, originalPath string) bool {
	copied, copyErr := os.Stat(copyPath)
	original, err := os.Stat(originalPath)
	return err == nil && copyErr == nil && (original.ModTime().After(copied.ModTime()) || original.Size() != copied.Size())
}
