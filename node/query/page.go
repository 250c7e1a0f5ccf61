package query

import (
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// Page is the answer of a list. Its records are written already, since their size bounds it.
type Page = api.Page[jsontext.Value]

// page gathers the records of a list. Each record has a place that never changes, so a record that matches all the
// time is on exactly one page.
type page struct {
	limit   int
	bytes   int
	records []jsontext.Value
	last    cursor // the next page begins after it
	more    bool   // the page is full, and another follows
}

func newPage(in api.List) (p *page, err error) {
	p = &page{records: []jsontext.Value{}}
	if p.limit, err = limitOf("limit", in.Limit, api.PageDefault, api.PageMax); err != nil {
		return nil, err
	}
	p.last, err = parseCursor(in.Cursor)
	return p, err
}

// add adds a record, unless the page is full.
func (p *page) add(rec record.Record, at projection.Cursor) error {
	if p.more = p.more || len(p.records) == p.limit; p.more {
		return nil
	}
	raw, err := json.Marshal(rec, json.Deterministic(true))
	if err != nil {
		return api.Errorf(api.Internal, "", "record %s cannot be written: %v", at.ID, err)
	}
	p.bytes += len(raw)
	if p.more = p.bytes > api.PageBytesMax && len(p.records) > 0; !p.more {
		p.records, p.last.Cursor = append(p.records, raw), at
	}
	return nil
}

func (p *page) answer() Page {
	if p.more {
		return Page{Records: p.records, Next: p.last.String()}
	}
	return Page{Records: p.records}
}

// cursor is the last place on a page. Callers pass it back as text.
type cursor struct {
	projection.Cursor // zero before the first page
	// began is where the log ended when a list by due time began; 0 for other lists, and in cursors of early
	// releases.
	began uint64
}

func (c cursor) String() string {
	text := strconv.FormatInt(int64(c.Time), 36) + "." + c.ID
	if c.began != 0 {
		text += "." + strconv.FormatUint(c.began, 36)
	}
	return base64.RawURLEncoding.EncodeToString([]byte(text))
}

func parseCursor(s string) (cursor, error) {
	if s == "" {
		return cursor{}, nil
	}
	raw, err := base64.RawURLEncoding.DecodeString(s)
	parts := strings.SplitN(string(raw), ".", 3)
	if err == nil && len(parts) > 1 && parts[1] != "" {
		at, err := strconv.ParseInt(parts[0], 36, 64)
		c := cursor{Cursor: projection.Cursor{Time: eventlog.Time(at), ID: parts[1]}}
		if err == nil && len(parts) > 2 {
			c.began, err = strconv.ParseUint(parts[2], 36, 64)
		}
		if err == nil {
			return c, nil
		}
	}
	return cursor{}, api.Errorf(api.Invalid, "cursor", "the cursor is not valid: pass the next of the page before, or begin without one")
}
