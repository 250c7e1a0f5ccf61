package web

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"time"

	"github.com/belfryhq/belfry/exec/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/budget"
)

const (
	// retryAfter is the header Retry-After of a busy node, in seconds.
	retryAfter = "1"
	// slowUpload is how long an upload may keep memory that other requests wait for.
	slowUpload = 5 * time.Second
)

// readBody reads up to most bytes of a body. Release the lease when the body is no longer needed.
//
// A large body waits for all its memory at once, since many half-read bodies would block each other. Meanwhile its rest stays
// with the sender.
func (s *Server) readBody(w http.ResponseWriter, r *http.Request, most int64, wait time.Duration) ([]byte, *budget.Lease, error) {
	rest := io.LimitReader(r.Body, most)
	if r.ContentLength >= 0 {
		most = min(most, r.ContentLength)
	}

	head, err := io.ReadAll(io.LimitReader(rest, budget.LargeBody))
	if err != nil {
		return nil, nil, errIncomplete()
	}
	if len(head) < budget.LargeBody {
		return head, nil, nil
	}

	lease, err := s.cfg.Budget.Bodies.Take(r.Context(), int(most), wait)
	if err != nil {
		// Many clients read no response before they have sent everything. To them, a closed connection is an unknown outcome.
		limitReadTime(w)
		_, _ = io.Copy(io.Discard, rest) // the refusal follows anyway
		askToRetry(w)
		return nil, nil, err
	}

	body := bytes.NewBuffer(head)
	if r.ContentLength >= 0 {
		body.Grow(int(most) - len(head) + bytes.MinRead)
	}

	stop := s.interruptIfSlow(w)
	_, err = body.ReadFrom(rest)
	interrupted := stop()
	if err != nil || interrupted {
		lease.Release()
		w.Header().Set("Connection", "close")
		askToRetry(w)
		return nil, nil, errIncomplete()
	}

	lease.Resize(body.Len())
	return body.Bytes(), lease, nil
}

// interruptIfSlow ends a slow upload once other requests are short of memory. On a quiet node, it may take any time.
func (s *Server) interruptIfSlow(w http.ResponseWriter) (stop func() (interrupted bool)) {
	pool := s.cfg.Budget.Bodies
	before := pool.Shortages()
	interrupted := false

	life := lifecycle.New()
	life.Go(func(ctx context.Context) {
		for !interrupted {
			select {
			case <-time.After(slowUpload):
				interrupted = pool.Shortages() != before
			case <-ctx.Done():
				return
			}
		}
		_ = http.NewResponseController(w).SetReadDeadline(time.Now()) // the server supports it
	})

	return func() bool {
		life.Stop()
		return interrupted
	}
}

// limitReadTime ends a body that does not arrive within bodyTimeout.
func limitReadTime(w http.ResponseWriter) {
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(bodyTimeout)) // the server supports it
}

func askToRetry(w http.ResponseWriter) { w.Header().Set("Retry-After", retryAfter) }

func errIncomplete() error {
	return api.Errorf(api.Unavailable, "", "the request has not arrived completely: send it again; nothing was stored")
}
