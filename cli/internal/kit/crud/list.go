package crud

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"iter"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// List is the command that shows records, newest first.
func (n Entity[R]) List(filter Filter) cmdkit.Command {
	var all bool
	return cmdkit.Command{
		Name: "list", Usage: "list " + n.noun() + "s, newest first", Example: n.Example("list"),
		Flags: slices.Concat(filter.flags(), filter.listFlags(), bind.Flags{
			bind.OptionalInt(&filter.Page.Limit, "limit", "at most `N` records on a page, up to 1000").DefaultText("100"),
			bind.String(&filter.Page.Cursor, "cursor", "continue after the page that printed this `CURSOR`"),
			bind.Bool(&all, "all", "fetch all pages"),
		}),
		Run: func(ctx context.Context, s *cmdkit.Session) error { return n.list(ctx, s, filter, all) },
	}
}

func (n Entity[R]) list(ctx context.Context, s *cmdkit.Session, filter Filter, all bool) error {
	if err := filter.resolve(ctx, s); err != nil {
		return err
	}

	if filter.Brief != nil && !s.JSON {
		*filter.Brief = true
	}

	pages := client.Pages[jsontext.Value](ctx, s.Conn, n.Name+".list", filter.Request)
	if filter.searches() {
		pages = n.fullPages(ctx, s, filter)
	}

	if filter.ShowsData != nil && *filter.ShowsData {
		n.Columns = append(slices.Clip(n.Columns), dataColumn[R]())
	}

	out := pagePrinter[R]{term: s.Term, json: s.JSON, all: all, of: n}
	for page, err := range pages {
		if err != nil {
			return err
		}
		if err := out.print(page); err != nil || !all {
			return err
		}
	}
	return nil
}

// fullPages joins the short pages of a search into full ones.
func (n Entity[R]) fullPages(ctx context.Context, s *cmdkit.Session, filter Filter) iter.Seq2[jsontext.Value, error] {
	limit := filter.Page.Limit
	size := *cmp.Or(limit, new(api.PageDefault))

	return func(yield func(jsontext.Value, error) bool) {
		var earlier api.Page[jsontext.Value]
		for page, err := range client.Pages[api.Page[jsontext.Value]](ctx, s.Conn, n.Name+"."+filter.verb(), filter.Request) {
			s.Term.EndProgress()
			if err != nil {
				yield(nil, err)
				return
			}

			page.Records = append(earlier.Records, page.Records...)
			page.Searched += earlier.Searched
			page.Incomplete = cmp.Or(earlier.Incomplete, page.Incomplete)
			if len(page.Records) < size && page.Next != "" {
				earlier = page
				filter.Page.Limit = new(size - len(page.Records))
				s.Term.Progress("searched %d %ss, found %d", page.Searched, n.Name, len(page.Records))
				continue
			}

			if !yield(json.Marshal(page, render.Lenient())) {
				return
			}
			earlier = api.Page[jsontext.Value]{}
			filter.Page.Limit = limit
		}
	}
}

// PrintAll prints records as a complete list.
func (n Entity[R]) PrintAll(s *cmdkit.Session, records []jsontext.Value) error {
	out := pagePrinter[R]{term: s.Term, json: s.JSON, all: true, of: n}
	return out.add(api.Page[jsontext.Value]{Records: records})
}

// Count is the command that counts what list shows.
func (n Entity[R]) Count(filter Filter) cmdkit.Command {
	return cmdkit.Command{
		Name: "count", Usage: "count " + n.noun() + "s", Example: n.Example("count"), Flags: filter.flags(),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			raw, err := n.count(ctx, s, filter)
			if err != nil {
				return err
			}

			return cmdkit.PrintResponse(s, raw, func(found api.Counted) error {
				defer s.Term.NoteHistory(found.HistorySince)
				return s.Term.Print(strconv.Itoa(found.Count), "\n")
			})
		},
	}
}

// count adds up the parts of a count. It has several only with --where.
func (n Entity[R]) count(ctx context.Context, s *cmdkit.Session, filter Filter) (jsontext.Value, error) {
	if err := filter.resolve(ctx, s); err != nil {
		return nil, err
	}
	if !filter.searches() {
		return s.Conn.Ask(ctx, n.Name, "count", filter.Request)
	}

	defer s.Term.EndProgress()

	var sum api.Counted
	for part, err := range client.Pages[api.Counted](ctx, s.Conn, n.Name+".count", filter.Request) {
		if err != nil {
			return nil, err
		}

		sum.Count += part.Count
		sum.Searched += part.Searched
		sum.HistorySince = part.HistorySince
		s.Term.Progress("searched %d %ss, found %d", sum.Searched, n.Name, sum.Count)
	}
	return json.Marshal(sum)
}
