package itemcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/batchfile"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/itemfile"
)

// readFile reads a file of items. Their ids depend on the user who sends them. It fails if an item was due too long ago.
func (o *createManyOptions) readFile(s *cmdkit.Session, path, user string) (*itemfile.File, error) {
	text, err := s.Files.Read(path, batchfile.BytesMax, fmt.Sprintf("create-many reads less than %d MB at once, so split it", int64(batchfile.BytesMax/1e6)))
	if err != nil {
		return nil, cmderr.Usagef("%v", err)
	}

	f, err := itemfile.Read(text)
	if err != nil {
		return nil, cmderr.Usagef("%s: %v", path, err)
	}
	if len(f.Rows) == 0 {
		return nil, cmderr.Usagef("%s: it has no items", path)
	}

	times := itemfile.Times{Zone: o.due.zone, DateOrder: o.dateOrder, TimeOfDay: o.timeOfDay}
	if err := f.Prepare(times, user, s.Conn.Options.RequestID); err != nil {
		return nil, cmderr.Usagef("--%s: %s", strings.ReplaceAll(api.FieldOf(err), "_", "-"), api.AsError(err).Message)
	}

	for _, row := range f.Rows {
		if err := o.due.check(s, itemfile.Field(row, "run_date_time")); err != nil {
			return nil, cmderr.Usagef("%s: %s, %q: %v", path, f.Place(row), itemfile.Field(row, "name"), err)
		}
	}
	return f, nil
}

// misfitsShown bounds the warnings about single cells.
const misfitsShown = 10

// applyTypes converts cells to the types of their parameters, and warns of those that stay strings.
func (o *createManyOptions) applyTypes(ctx context.Context, s *cmdkit.Session, c *client.Client, f *itemfile.File) error {
	if o.textCells {
		return nil
	}

	typing, err := f.ApplyTypes(func(target itemfile.Target) (itemfile.Definition, error) {
		definition, err := itemfile.Fetch(ctx, c, target)
		if api.Is(err, api.Forbidden) && !o.strictTypes {
			s.Term.Note("the cells for %q stay strings: to convert them, use a token that allows %s.get", target.Name, target.Kind)
			return itemfile.Definition{}, nil
		}
		return definition, err
	})
	if err != nil {
		return fmt.Errorf("nothing was stored, because the types of the parameters cannot be read: %w", err)
	}

	for _, note := range typing.Notes {
		s.Term.Note("%s", render.Printable(note))
	}
	for _, misfit := range typing.Misfits[:min(len(typing.Misfits), misfitsShown)] {
		s.Term.Note("line %d: %s", misfit.Line, render.Printable(misfit.Reason))
	}
	if len(typing.Misfits) == 0 {
		return nil
	}

	cells := render.Count(len(typing.Misfits), "cell")
	if o.strictTypes {
		return cmderr.Usagef("%s cannot be converted, so nothing was stored: correct the file", cells)
	}

	s.Term.Note("%s cannot be converted, so the function gets the text: to refuse such a file, add --strict-types", cells)
	return nil
}
