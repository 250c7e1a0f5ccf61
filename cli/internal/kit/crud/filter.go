package crud

import (
	"context"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
)

// Filter is the request of a list or a count, with the flags that are bound to it.
type Filter struct {
	Request any         // a pointer
	Page    *api.List   // within Request
	Where   **api.Where // within Request; nil if the records have no data to search
	Text    *string     // within Request; nil unless it is that of a search
	Brief   *bool       // within Request; nil if the records have no large contents
	Flags   bind.Flags
	// ShowsData adds a summary of the data to the table. Optional.
	ShowsData *bool
	// ListFlags are those that count lacks.
	ListFlags bind.Flags
	// Resolve replaces names in Request by ids. Optional.
	Resolve func(context.Context, *cmdkit.Session) error
}

// ByName is the filter of definitions.
func ByName() Filter {
	var in api.NamedList
	return Filter{Request: &in, Page: &in.List, Flags: bind.Flags{NameFilter(&in.Name)}}
}

func (f Filter) flags() bind.Flags {
	if f.Where == nil {
		return f.Flags
	}

	return append(f.Flags, WhereFilter(f.Where))
}

// WhereFilter binds --where.
func WhereFilter(where **api.Where) bind.Flag {
	flag := bind.StringsFlag("where", "only those whose data has `FIELD=VALUE`, such as email=ann@example.com or customer.id=5; repeat it for more").KeepSpace()
	return bind.Into(where, flag, parseWhere)
}

func (f Filter) listFlags() bind.Flags {
	if f.Brief == nil {
		return f.ListFlags
	}

	brief := bind.Bool(f.Brief, briefField, "with -o json, leave out contents above 1 KiB, as the table does")
	return append(slices.Clip(f.ListFlags), brief)
}

// searches reports whether a text or --where is given. Then one request looks only at some of the records.
func (f Filter) searches() bool { return f.Text != nil || f.Where != nil && *f.Where != nil }

// verb is the operation that returns the records.
func (f Filter) verb() string {
	if f.Text != nil {
		return "search"
	}
	return "list"
}

func (f Filter) resolve(ctx context.Context, s *cmdkit.Session) error {
	if f.Resolve == nil {
		return nil
	}
	return f.Resolve(ctx, s)
}

func parseWhere(v bind.Value) (*api.Where, error) {
	where := api.Where{}
	for _, text := range v.Texts {
		path, value, ok := strings.Cut(text, "=")
		if !ok || path == "" || strings.TrimRight(path, " !<>") != path { // "a = 1" and "a!=1" would find nothing, and not say why
			return nil, input.Usagef("--where %q is not FIELD=VALUE: write it like email=ann@example.com", text)
		}
		if _, twice := where[path]; twice {
			return nil, input.Usagef("--where names %s twice: keep one value", path)
		}
		where[path] = value
	}
	return &where, nil
}

// NameFilter binds --name.
func NameFilter(name *string) bind.Flag {
	return bind.String(name, "name", "only those whose name contains `TEXT`")
}

// StatusFilter binds --status.
func StatusFilter(status *api.Status) bind.Flag {
	return bind.Status(status, "status", "only those with this `STATUS`: Queued, Processing, Completed, Failed or Canceled")
}

// FunctionFilter binds --function.
func FunctionFilter(function **api.RefInput) bind.Flag {
	return bind.Ref(function, "function", "only those of the function `NAME_OR_ID`")
}

// KeyFilter binds --key.
func KeyFilter(key *string) bind.Flag {
	return bind.String(key, "key", "only those with this `KEY`; 'lead/42/*' selects all keys with that prefix").NotEmpty()
}

// ExpiredFilter binds --expired-since.
func ExpiredFilter(since *string) bind.Flag {
	return bind.Time(since, "expired-since", "only those that missed their start_within since `TIME`, or a duration ago such as 12h, and were not rerun")
}
