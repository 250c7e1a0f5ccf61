package membership

import (
	"io"
	"log/slog"
	"slices"

	"github.com/hashicorp/go-hclog"

	"github.com/belfryhq/belfry/exec/sys/logging"
)

// raftLogger passes Raft's lines on at Debug. If Raft cannot write to its folder, it also logs
// Belfry's own message for a failed write.
func raftLogger(to *slog.Logger, dir string) hclog.Logger {
	logger := hclog.NewInterceptLogger(&hclog.LoggerOptions{Output: io.Discard, Level: hclog.Off})
	logger.RegisterSink(logSink{to, dir})
	return logger
}

type logSink struct {
	to  *slog.Logger
	dir string
}

// Accept implements hclog.SinkAdapter. Any of Raft's goroutines calls it.
func (s logSink) Accept(_ string, level hclog.Level, msg string, args ...any) {
	if level >= hclog.Warn && slices.Contains([]string{
		"failed to commit logs", "failed to append to logs", "failed to persist vote", "failed to clear log suffix",
		"failed to take snapshot", "failed to restore snapshot", "failed to finalize snapshot",
		"failed to remove old logs", "failed to compact logs", "CRC checksum failed",
	}, msg) {
		var cause any
		if at := slices.Index(args, any("error")); at >= 0 && at+1 < len(args) {
			cause = args[at+1]
		}
		logging.CannotWrite(s.to, "dir", s.dir, "error", cause)
	}
	s.to.Debug("Raft", append([]any{"text", msg}, args...)...)
}
