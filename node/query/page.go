package query

import (
	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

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
