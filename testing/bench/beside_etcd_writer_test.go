package bench

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	// members is the size of both clusters.
	members = 3
	// writeEvery is the interval at which writes begin. The pause before a retry doubles from that to backoffMax.
	writeEvery = 100 * time.Millisecond
	backoffMax = 2 * time.Second
	// A write waits tryFor at one member, and fails after retryFor. These are the defaults of valstorm.
	tryFor   = 5 * time.Second
	retryFor = 15 * time.Second
)

// writer begins writes at a steady rate, at the members in turn. A write does not wait for earlier ones, so the gaps are
// those of the cluster and do not follow from the client's timeouts.
type writer struct {
	begun time.Time
	// stop waits for the writes that are under way.
	stop  func()
	first chan struct{} // closed after the first successful write

	mu     sync.Mutex
	stored []time.Time // when each write was acknowledged, in that order
	failed int
}

func startWriter(b *testing.B, s system) *writer {
	b.Helper()
	ctx, cancel := context.WithCancel(b.Context())
	var writes sync.WaitGroup

	w := &writer{begun: time.Now(), first: make(chan struct{})}
	w.stop = func() {
		cancel()
		writes.Wait()
	}

	writes.Go(func() {
		tick := time.Tick(writeEvery)
		for n := 0; ctx.Err() == nil; n++ {
			writes.Go(func() { w.record(writeWithRetries(s, n%members)) })
			<-tick
		}
	})
	return w
}

func (w *writer) record(stored bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if !stored {
		w.failed++
		return
	}

	w.stored = append(w.stored, time.Now())
	if len(w.stored) == 1 {
		close(w.first)
	}
}

// untilFirstWrite waits for the first successful write, and returns the time since the start, or the limit.
func (w *writer) untilFirstWrite(limit time.Duration) time.Duration {
	select {
	case <-w.first:
	case <-time.After(limit - time.Since(w.begun)):
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if len(w.stored) == 0 {
		return limit
	}
	return w.stored[0].Sub(w.begun)
}

// longestGap returns the longest time without a successful write, including one that lasts until the end. Call it after stop.
func (w *writer) longestGap(end time.Time) (longest time.Duration) {
	moments := slices.Concat([]time.Time{w.begun}, w.stored, []time.Time{end})
	for n, at := range moments[1:] {
		longest = max(longest, at.Sub(moments[n]))
	}
	return longest
}

func newWriteID() int { return rand.IntN(1 << 53) } //nolint:gosec // it is no secret

// writeWithRetries tries a write at one member after the other, and reports whether it succeeded.
func writeWithRetries(s system, member int) bool {
	id := newWriteID()
	backoff := writeEvery

	for end := time.Now().Add(retryFor); time.Now().Before(end); member++ {
		if s.write(member%members, id, min(tryFor, time.Until(end))) == nil {
			return true
		}

		time.Sleep(backoff)
		backoff = min(2*backoff, backoffMax)
	}
	return false
}

// postJSON sends a request and returns the body of the response. Each status but 200 and 201 is an error.
func postJSON(url, body string, header http.Header, timeout time.Duration) ([]byte, error) {
	request, err := http.NewRequest(http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = header
	request.Header.Set("Content-Type", "application/json")

	response, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	received, err := io.ReadAll(response.Body)
	if response.StatusCode > http.StatusCreated {
		return nil, fmt.Errorf("%s: %s", response.Status, received)
	}
	return received, err
}
