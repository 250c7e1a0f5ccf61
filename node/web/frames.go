package web

import (
	"context"
	"encoding/json/v2"
	"errors"
	"net/http"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// frameTimeout is how long a caller may take to accept a frame before it is disconnected.
const frameTimeout = time.Minute

// frameWriter writes a response that may begin before its outcome is known: see package protocol. Without a Write or a heartbeat
// before finish, the response is plain JSON with its usual status.
type frameWriter struct {
	w     http.ResponseWriter
	begun bool
}

// Write sends a frame of data.
func (f *frameWriter) Write(data []byte) (int, error) {
	if err := f.send(protocol.Data, data); err != nil {
		return 0, err
	}
	return len(data), nil
}

// startHeartbeat keeps proxies from closing a silent response, as nginx does after 60 s. Call stop before any other method.
func (f *frameWriter) startHeartbeat(every time.Duration) (stop func()) {
	life := lifecycle.New()
	life.Go(func(ctx context.Context) {
		for {
			select {
			case <-time.After(every):
				_ = f.send(protocol.Data, nil) // a failed write ends the context of the request
			case <-ctx.Done():
				return
			}
		}
	})
	return life.Stop
}

// finish ends the response with a result or an error.
func (f *frameWriter) finish(result []byte, err error) {
	kind := protocol.Result
	status := http.StatusOK
	if err != nil {
		apiErr, ok := errors.AsType[*api.Error](err)
		if !ok {
			apiErr = api.Errorf(api.Internal, "", "%v", err)
		}
		kind = protocol.Failure
		status = apiErr.Code.Status()
		result, _ = json.Marshal(api.ErrorBody{Error: apiErr}) // api.Errorf makes its strings valid
	}

	if !f.begun {
		if status == http.StatusServiceUnavailable {
			askToRetry(f.w)
		}
		reply(f.w, status, result)
		return
	}
	_ = f.send(kind, result) // the reader went away
}

func (f *frameWriter) send(kind protocol.Kind, payload []byte) error {
	if !f.begun {
		f.begun = true
		setStreamHeaders(f.w, protocol.ContentType)
	}

	conn := http.NewResponseController(f.w)
	if err := conn.SetWriteDeadline(time.Now().Add(frameTimeout)); err != nil {
		return err
	}
	if err := protocol.WriteFrame(f.w, protocol.Frame{Kind: kind, Payload: payload}); err != nil {
		return err
	}
	return conn.Flush()
}

// setStreamHeaders prepares a response whose parts must arrive at once.
func setStreamHeaders(w http.ResponseWriter, contentType string) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Accel-Buffering", "no") // else nginx keeps the parts until they fill a buffer
	w.Header().Set("Connection", "close")     // so that the write deadline affects no other request
}
