package crud

import (
	"context"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/node/api"
)

func WhereFlag() cli.Flag {
	return &cli.StringSliceFlag{Name: "where", KeepSpace: true, Usage: "whose data has `FIELD=VALUE`, such as email=ann@example.com or customer.id=5; repeat it for more"}
}

// Where reads --where. It returns nil without the flag.
func Where(l *cmdkit.CommandLine) (*api.Where, error) {
	if !l.Flags.IsSet("where") {
		return nil, nil
	}
	where := api.Where{}
	for _, text := range l.Flags.StringSlice("where") {
		path, value, ok := strings.Cut(text, "=")
		if !ok || path == "" || strings.TrimRight(path, " !<>") != path { // "a = 1" and "a!=1" would find nothing, and not say why
			return nil, cmderr.Usagef("--where %q is not FIELD=VALUE: write it like email=ann@example.com", text)
		}
		if _, twice := where[path]; twice {
			return nil, cmderr.Usagef("--where names %s twice: keep one value", path)
		}
		where[path] = value
	}
	return &where, nil
}

// buildList makes the request of a list or a count.
type buildList func(context.Context, *cmdkit.Session, api.List) (any, error)

func (build buildList) ask(ctx context.Context, s *cmdkit.Session, entity, verb string, page api.List) (jsontext.Value, error) {
	req, err := build(ctx, s, page)
	if err != nil {
		return nil, err
	}
	return s.Conn.Ask(ctx, entity, verb, req)
}

// page asks for a page. With --where, one request searches only some records, so it asks until the page is full.
func (build buildList) page(ctx context.Context, s *cmdkit.Session, entity string, page api.List) (jsontext.Value, error) {
	if !s.Line.Flags.IsSet("where") {
		return build.ask(ctx, s, entity, "list", page)
	}
	defer s.Term.EndProgress()
	whole := api.Page[jsontext.Value]{}
	for left := api.PageDefault; ; page.Limit, page.Cursor = &left, whole.Next {
		raw, err := build.ask(ctx, s, entity, "list", page)
		if err != nil {
			return nil, err
		}
		part, err := lenient.Decode[api.Page[jsontext.Value]](raw)
		if err != nil {
			return nil, err
		}
		if page.Limit != nil {
			left = *page.Limit
		}
		left -= len(part.Records)
		part.Records, part.Searched = append(whole.Records, part.Records...), whole.Searched+part.Searched
		if whole = part; left <= 0 || whole.Next == "" {
			return json.Marshal(whole, lenient.Options())
		}
		s.Term.Progress("searched %d %ss, found %d", whole.Searched, entity, len(whole.Records))
	}
}

// count adds up the parts of a count. It has several only with --where.
func (build buildList) count(ctx context.Context, s *cmdkit.Session, entity string) (jsontext.Value, error) {
	if !s.Line.Flags.IsSet("where") {
		return build.ask(ctx, s, entity, "count", api.List{})
	}
	defer s.Term.EndProgress()
	for whole := (api.Counted{}); ; {
		raw, err := build.ask(ctx, s, entity, "count", api.List{Cursor: whole.Next})
		if err != nil {
			return nil, err
		}
		part, err := lenient.Decode[api.Counted](raw)
		if err != nil {
			return nil, err
		}
		if whole = (api.Counted{Count: whole.Count + part.Count, Searched: whole.Searched + part.Searched, Next: part.Next, HistorySince: part.HistorySince}); whole.Next == "" {
			return json.Marshal(whole)
		}
		s.Term.Progress("searched %d %ss, found %d", whole.Searched, entity, whole.Count)
	}
}
