package cli

import (
	"bytes"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// pages prints each page of a list when it arrives, so a long list needs little memory. As
// JSON, all pages are joined into one.
type pages[R any] struct {
	term       *terminal
	json, all  bool // -o json, --all
	of         entity[R]
	columns    []column[R] // the first page chooses them
	printed    int         // pages
	shown      int         // records
	incomplete string
}

func newPages[R any](s *session, of entity[R]) *pages[R] {
	return &pages[R]{term: s.term, json: s.line.json(), all: s.line.flags.Bool("all"), of: of}
}

// add prints a page and returns the cursor of the next one.
func (p *pages[R]) add(raw jsontext.Value) (next string, err error) {
	if p.json && !p.all {
		return "", p.term.printJSON(raw)
	}
	page, err := decode[api.Page[jsontext.Value]](raw)
	if err != nil {
		return "", err
	}
	if page.Incomplete != "" && p.incomplete == "" {
		p.incomplete = page.Incomplete
		p.term.note("the list is incomplete: %s", p.incomplete)
	}
	if page.Next == "" {
		defer p.term.noteHistory(page.HistorySince)
	}
	if p.json {
		return page.Next, p.join(page)
	}
	records := make([]R, len(page.Records))
	for i, record := range page.Records {
		if records[i], err = decode[R](record); err != nil {
			return "", err
		}
	}
	if p.shown == 0 {
		p.columns = p.of.columnsFor(records)
	}
	if len(records) > 0 {
		err = p.term.print(table(p.columns, records, p.shown == 0))
	}
	p.shown += len(records)
	switch {
	case err != nil:
	case p.shown == 0 && page.Next == "":
		p.term.note("no %ss", p.of.name)
	case page.Next != "" && !p.all:
		p.term.note("there are more: add --all, or --cursor %s", page.Next)
	}
	return page.Next, err
}

// noteHistory says that an answer lacks what was before a time. It says nothing for 0.
func (t *terminal) noteHistory(since eventlog.Time) {
	if since != 0 {
		t.note("history begins at %s: runs and items that ended before then are gone", formatTime(since))
	}
}

// join writes a page as a part of one large page.
func (p *pages[R]) join(page api.Page[jsontext.Value]) error {
	var b bytes.Buffer
	if p.printed == 0 {
		b.WriteString(`{"records":[`)
	}
	p.printed++
	for _, record := range page.Records {
		if p.shown++; p.shown > 1 {
			b.WriteByte(',')
		}
		b.Write(record)
	}
	if page.Next == "" {
		b.WriteString("],\"next\":\"\"")
		if p.incomplete != "" {
			text, _ := jsontext.AppendQuote(nil, p.incomplete) // it was JSON before
			b.WriteString(",\"incomplete\":")
			b.Write(text)
		}
		if page.HistorySince != 0 {
			b.WriteString(`,"history_since":"` + page.HistorySince.String() + `"`)
		}
		b.WriteString("}\n")
	}
	_, err := p.term.out.Write(b.Bytes())
	return err
}
