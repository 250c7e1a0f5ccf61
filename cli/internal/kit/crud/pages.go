package crud

import (
	"bytes"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// pagePrinter prints each page of a list when it arrives, so a long list needs little memory. As
// JSON, all pages are joined into one.
type pagePrinter[R any] struct {
	term       *terminal.Terminal
	json, all  bool // -o json, --all
	of         Entity[R]
	columns    []render.Column[R] // the first page chooses them
	printed    int                // pages
	shown      int                // records
	incomplete string
}

func (p *pagePrinter[R]) print(raw jsontext.Value) error {
	if p.json && !p.all {
		return p.term.PrintJSON(raw)
	}

	page, err := render.Decode[api.Page[jsontext.Value]](raw)
	if err != nil {
		return err
	}
	return p.add(page)
}

func (p *pagePrinter[R]) add(page api.Page[jsontext.Value]) error {
	if page.Incomplete != "" && p.incomplete == "" {
		p.incomplete = page.Incomplete
		p.term.Note("the list is incomplete: %s", p.incomplete)
	}
	if page.Next == "" {
		defer p.term.NoteHistory(page.HistorySince)
	}

	if p.json {
		return p.join(page)
	}
	if err := p.printRows(page.Records); err != nil {
		return err
	}

	switch {
	case p.shown == 0 && page.Next == "":
		p.term.Note("no %ss", p.of.noun())
	case page.Next != "" && !p.all:
		p.term.Note("there are more: add --all, or --cursor %s", page.Next)
	}
	return nil
}

func (p *pagePrinter[R]) printRows(raws []jsontext.Value) (err error) {
	if len(raws) == 0 {
		return nil
	}

	records := make([]R, len(raws))
	for i, raw := range raws {
		records[i], err = render.Decode[R](raw)
		if err != nil {
			return err
		}
	}

	first := p.shown == 0
	if first {
		p.columns = p.of.ColumnsFor(p.term, records)
	}
	p.shown += len(records)
	if err := p.term.Print(render.Table(p.columns, records, first)); err != nil {
		return err
	}

	if p.of.AfterRow != nil {
		for _, record := range records {
			p.of.AfterRow(p.term, record)
		}
	}
	return nil
}

// join writes a page as a part of one large page.
func (p *pagePrinter[R]) join(page api.Page[jsontext.Value]) error {
	var b bytes.Buffer
	if p.printed == 0 {
		b.WriteString(`{"records":[`)
	}
	p.printed++
	for _, record := range page.Records {
		p.shown++
		if p.shown > 1 {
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
