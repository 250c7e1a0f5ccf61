package web

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/budget"
)

const (
	// retryAfter is the header Retry-After of a busy node, in seconds.
	retryAfter = "1"
	// An upload has stalled if progressBytes, which is one record of TLS, take longer than stallTimeout.
	progressBytes = 16 << 10
	stallTimeout  = 5 * time.Second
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

	stalls := time.NewTicker(stallTimeout)
	defer stalls.Stop()

	stop := s.interruptIfStalled(w, stalls.C)
	for n := int64(progressBytes); n == progressBytes && err == nil; {
		stalls.Reset(stallTimeout)
		n, err = body.ReadFrom(io.LimitReader(rest, progressBytes))
	}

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

// interruptIfStalled ends a stalled upload once other requests are short of memory. A slow one continues: uploads that share
// a line are all slow, and none would finish.
func (s *Server) interruptIfStalled(w http.ResponseWriter, stalls <-chan time.Time) (stop func() (interrupted bool)) {
	pool := s.cfg.Budget.Bodies
	before := pool.Shortages()
	interrupted := false

	life := lifecycle.New()
	life.Go(func(ctx context.Context) {
		for !interrupted {
			select {
			case <-stalls:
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
