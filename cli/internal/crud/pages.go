package crud

import (
	"bytes"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// pages prints each page of a list when it arrives, so a long list needs little memory. As
// JSON, all pages are joined into one.
type pages[R any] struct {
	term       *terminal.Terminal
	json, all  bool // -o json, --all
	of         Entity[R]
	columns    []render.Column[R] // the first page chooses them
	printed    int                // pages
	shown      int                // records
	incomplete string
}

func NewPages[R any](s *cmdkit.Session, of Entity[R]) *pages[R] {
	return &pages[R]{term: s.Term, json: s.JSON, all: s.Line.Flags.Bool("all"), of: of}
}

// Add prints a page and returns the cursor of the next one.
func (p *pages[R]) Add(raw jsontext.Value) (next string, err error) {
	if p.json && !p.all {
		return "", p.term.PrintJSON(raw)
	}
	page, err := lenient.Decode[api.Page[jsontext.Value]](raw)
	if err != nil {
		return "", err
	}
	if page.Incomplete != "" && p.incomplete == "" {
		p.incomplete = page.Incomplete
		p.term.Note("the list is incomplete: %s", p.incomplete)
	}
	if page.Next == "" {
		defer p.term.NoteHistory(page.HistorySince)
	}
	if p.json {
		return page.Next, p.join(page)
	}
	records := make([]R, len(page.Records))
	for i, record := range page.Records {
		if records[i], err = lenient.Decode[R](record); err != nil {
			return "", err
		}
	}
	if p.shown == 0 {
		p.columns = p.of.ColumnsFor(records)
	}
	if len(records) > 0 {
		err = p.term.Print(render.Table(p.columns, records, p.shown == 0))
	}
	p.shown += len(records)
	switch {
	case err != nil:
	case p.shown == 0 && page.Next == "":
		p.term.Note("no %ss", p.of.Name)
	case page.Next != "" && !p.all:
		p.term.Note("there are more: add --all, or --cursor %s", page.Next)
	}
	return page.Next, err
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
	_, err := p.term.Out.Write(b.Bytes())
	return err
}
