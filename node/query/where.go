package query

import (
	"bytes"
	"context"
	"iter"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// searchTime ends a search on a slow disk before the deadline of its request.
const searchTime = time.Second

// search reads whole jobs for one request, and selects them by their data or by a text.
type search struct {
	where    api.Where // if it is empty and text is nil, the search selects all, without a bound
	text     *textSearch
	searched int // jobs
	bytes    int
	last     projection.Cursor // of the last job searched
	stopped  bool              // at its bound, before the end of the list
}

func (rd *Reader) newSearch(ctx context.Context, by Caller, where *api.Where) (*search, error) {
	if where == nil || len(*where) == 0 {
		return &search{}, nil
	}
	if err := where.Check(); err != nil {
		return nil, err
	}
	sees, err := rd.seesContents(ctx, by)
	if err == nil && !sees { // the result would tell the data
		err = api.Errorf(api.Forbidden, "where", "data is hidden from your role: leave where out, or ask a superuser for the role auditor or editor")
	}
	return &search{where: *where}, err
}

// hit is a job that a search has selected.
type hit struct {
	job   *projection.Job
	at    projection.Cursor
	match *api.TextMatch // nil without a text
}

// hits returns the whole jobs that match.
func (s *search) hits(ctx context.Context, v *snapshot, of ordered) iter.Seq[hit] {
	return func(yield func(hit) bool) {
		begun := time.Now()
		for at, e := range of {
			slow := s.searched > 0 && time.Since(begun) > searchTime
			if s.stopped = slow || s.searched == api.WhereRecordsMax || s.bytes > api.WhereBytesMax; s.stopped {
				return
			}

			s.last = at
			match, selected := s.selects(ctx, v, e)
			if selected && !yield(hit{v.Job(e.ID), at, match}) {
				return
			}
		}
	}
}

func (s *search) selects(ctx context.Context, v *snapshot, e *projection.Entry) (match *api.TextMatch, selected bool) {
	if len(s.where) == 0 && s.text == nil {
		return nil, true
	}

	job := v.Contents(e)
	s.searched++
	s.bytes += job.Size()

	selected = matches(s.where, job.Live.Data)
	if !selected || s.text == nil {
		return nil, selected
	}

	match = s.text.inJob(ctx, v, job)
	return match, match != nil
}

func matches(where api.Where, data jsontext.Value) bool {
	for path, want := range where {
		if found, _ := holds(jsontext.NewDecoder(bytes.NewBuffer(data)), "."+path, want); !found { // it fails for a job without data
			return false
		}
	}
	return true
}

// holds reads a value, and reports whether it has the wanted one at a path. Each name of the path follows a dot. A list
// holds what one of its elements holds.
func holds(d *jsontext.Decoder, path, want string) (found bool, _ error) {
	token, err := d.ReadToken()
	switch token.Kind() {
	case jsontext.KindBeginArray:
		for !found && err == nil && d.PeekKind() != jsontext.KindEndArray {
			found, err = holds(d, path, want)
		}
	case jsontext.KindBeginObject:
		for !found && err == nil && d.PeekKind() != jsontext.KindEndObject {
			if token, err = d.ReadToken(); err != nil {
				break
			}
			if rest, ok := strings.CutPrefix(path, "."+token.String()); ok && (rest == "" || rest[0] == '.') {
				found, err = holds(d, rest, want)
			} else {
				err = d.SkipValue()
			}
		}
	default:
		return err == nil && path == "" && (token.String() == want || token.Kind() == jsontext.KindNumber && sameNumber(token.String(), want)), err
	}
	if !found && err == nil {
		_, err = d.ReadToken() // the end of the list or the object
	}
	return found, err
}

// sameNumber finds 5.0 for 5. It leaves whole numbers to their digits, since a float cannot tell long ids apart.
func sameNumber(have, want string) bool {
	if !strings.ContainsAny(have+want, ".eE") || !jsontext.Value(want).IsValid() { // 007 is a text
		return false
	}
	a, _ := strconv.ParseFloat(have, 64) // it is a JSON number
	b, err := strconv.ParseFloat(want, 64)
	return err == nil && a == b
}
