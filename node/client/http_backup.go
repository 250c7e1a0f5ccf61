package client

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// saveStream retries only until the first chunk, since it cannot take back what it has written.
func (t *httpTransport) saveStream(ctx context.Context, q outgoing, stream string, to io.Writer) (saved api.SavedStream, err error) {
	q.body, err = json.Marshal(protocol.Backup{Stream: stream}, lenient())
	if err != nil {
		return saved, err
	}

	var truncated error
	result, err := sendWithRetries(ctx, t, q, func(ctx context.Context, q outgoing) (jsontext.Value, error) {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		chunks := &chunkWriter{to: to, timeout: q.timeout + chunkTimeout}
		chunks.silence = time.AfterFunc(chunks.timeout, func() { cancel(errSilent) })
		defer chunks.silence.Stop()

		result, err := t.attempt(ctx, q, protocol.BackupPath, chunks)
		if chunks.begun {
			truncated = err
			return result, nil
		}
		return result, err
	})

	switch {
	case err != nil:
		return saved, err
	case ctx.Err() != nil:
		return saved, context.Cause(ctx)
	case api.Is(truncated, api.Timeout): // as over NATS
		return saved, asUnavailable(truncated)
	case truncated != nil:
		return saved, truncated
	}

	err = json.Unmarshal(result, &saved)
	return saved, err
}

// chunkWriter passes on the chunks of a backup, and restarts a timer after each.
type chunkWriter struct {
	to      io.Writer
	timeout time.Duration
	silence *time.Timer
	begun   bool
}

func (w *chunkWriter) Write(chunk []byte) (int, error) {
	w.begun = true
	w.silence.Stop()
	defer w.silence.Reset(w.timeout)

	return w.to.Write(chunk)
}
