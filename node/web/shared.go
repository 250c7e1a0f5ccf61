package web

import (
	"context"
	"encoding/json/jsontext"
	"strconv"
	"sync"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// HeaderSeq is the sequence of the last change that a page knows of. A read with it may get the answer to the same
// question of another page, if Belfry was asked after that change.
const HeaderSeq = "Belfry-Seq"

const (
	// answersMax is how many answers are kept: as many as a few different pages ask for.
	answersMax = 64
	// answerAge is how old a shared answer may be. Some change without an event, such as cluster.status.
	answerAge = time.Second
)

// answers are shared by pages that ask the same. Many open pages then cost as much as one.
type answers struct {
	mu   sync.Mutex
	kept map[string]*answer
}

type answer struct {
	seq  uint64 // the end of the log when Belfry was asked
	at   time.Time
	done chan struct{}
	json jsontext.Value
	err  error
}

// get returns the answer to a question that was asked at or after a sequence. If there is none, it
// asks. The question stays open when ctx ends, as other pages may wait for its answer.
func (a *answers) get(ctx context.Context, question string, after, last uint64, ask func(context.Context) (jsontext.Value, error)) (jsontext.Value, error) {
	a.mu.Lock()
	found := a.kept[question]
	if found == nil || found.seq < after || time.Since(found.at) > answerAge {
		found = &answer{seq: last, at: time.Now(), done: make(chan struct{})}
		if a.kept == nil || len(a.kept) >= answersMax {
			a.kept = make(map[string]*answer)
		}
		a.kept[question] = found
		go func() {
			defer close(found.done)
			if found.json, found.err = ask(context.WithoutCancel(ctx)); found.err != nil {
				a.forget(question, found)
			}
		}()
	}
	a.mu.Unlock()
	select {
	case <-found.done:
		return found.json, found.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// forget removes a failed answer, so that the next page asks again.
func (a *answers) forget(question string, failed *answer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.kept[question] == failed {
		delete(a.kept, question)
	}
}

// knownSeq reads HeaderSeq.
func knownSeq(header string) (seq uint64, err *api.Error) {
	seq, failed := strconv.ParseUint(header, 10, 63)
	if failed != nil {
		return 0, api.Errorf(api.Invalid, HeaderSeq, "%q is not a sequence: leave the header out", header)
	}
	return seq, nil
}
