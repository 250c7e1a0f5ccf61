package project

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// standIn ends the id of a record that a dry run only assumes.
const standIn = "_assumed"

func (c *Change) verb() string {
	if c.Action == Adopt {
		return string(Update)
	}
	return string(c.Action)
}

// try has Belfry check a change, and sets c.after. A refusal is a Fault.
func (c *Change) try(ctx context.Context, belfry Belfry, m *pairing) error {
	if c.Action == Delete {
		return c.tryDelete(ctx, belfry)
	}
	if err := c.before.complete(ctx, belfry); err != nil { // if it has changed since the list, if_revision fails
		return c.refusal(err)
	}
	var assumed []string
	request := c.request.Refs(func(to eventlog.Entity, ref jsontext.Value, _ string) jsontext.Value {
		if to == eventlog.EntityUser || ref.Kind() != jsontext.KindBeginObject {
			return ref
		}
		id := idOf(ref)
		// Belfry would judge these by the other limits and automations of today. inWaves judges them by those after the apply.
		if c.Kind == eventlog.EntityLimit || c.Kind == to {
			id += standIn
		}
		assumed = append(assumed, id)
		return refTo(id)
	})
	request["dry_run"], request["assume"] = api.JSON(true), api.JSON(assumed)
	request["applied"] = api.JSON(api.Applied{Project: m.project.Name, File: c.File})
	answer, err := belfry.Ask(ctx, string(c.Kind), c.verb(), request)
	if err != nil {
		return c.refusal(err)
	}
	for _, id := range assumed {
		if real, is := bytes.CutSuffix([]byte(id), []byte(standIn)); is {
			answer = bytes.ReplaceAll(answer, []byte(id), real)
		}
	}
	if c.after, err = decodeRecord(c.Kind, answer); err != nil {
		return err
	}
	if fault, found := c.conflict(); found {
		return fault
	}
	c.settle(m)
	return nil
}

// tryDelete checks what inWaves cannot know: open runs, and the caller's rights.
func (c *Change) tryDelete(ctx context.Context, belfry Belfry) error {
	if c.Kind == eventlog.EntityFunction || c.Kind == eventlog.EntityAutomation {
		return c.checkIdle(ctx, belfry)
	}
	request := maps.Clone(c.request)
	request["dry_run"] = api.JSON(true)
	_, err := belfry.Ask(ctx, string(c.Kind), c.verb(), request)
	if c.Kind == eventlog.EntityCalendar && api.Is(err, api.InUse) { // by triggers, which may change first
		return nil
	}
	return c.refusal(err)
}

func (c *Change) checkIdle(ctx context.Context, belfry Belfry) error {
	for _, of := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		for _, status := range []api.Status{api.Queued, api.Processing} {
			var open api.Counted
			raw, err := belfry.Ask(ctx, string(of), "count", api.Fields{"function": refTo(c.ID), "status": api.JSON(status)})
			if err == nil {
				err = json.Unmarshal(raw, &open)
			}
			if err != nil {
				return c.refusal(err)
			}
			if open.Count > 0 {
				return faultf(c.File, 0, api.InUse, "%v is gone from the files, but has open %ss: let them end, or cancel them; see belfry %s list --function %s --status %s",
					c.before, of, of, c.ID, status)
			}
		}
	}
	return nil
}

// refusal turns an error of Belfry into a Fault, if it concerns the record.
func (c *Change) refusal(err error) error {
	if err == nil {
		return nil
	}
	wrong := api.AsError(err)
	switch wrong.Code {
	case api.Invalid, api.InvalidCron, api.InvalidTime, api.InvalidCode, api.Forbidden, api.NotFound, api.AlreadyExists, api.Conflict, api.InUse, api.TooLarge,
		api.PackagesUnavailable:
	case api.Unavailable:
		if wrong.Field != "pool" {
			return err
		}
	default:
		return err
	}
	if c.pair == nil {
		return faultf(c.File, 0, wrong.Code, "%v cannot be deleted: %s", c.before, wrong.Message)
	}
	fault := c.pair.fault(wrong.Field, wrong.Code, "%s", wrong.Error()[len(wrong.Code)+len(": "):])
	if f := c.pair.function; f != nil && wrong.Line > 0 {
		fault.File, fault.Line, fault.Message = f.pathOf(wrong.File, f.File), wrong.Line, strings.TrimPrefix(wrong.Message, fmt.Sprintf("%s, line %d: ", wrong.File, wrong.Line))
	}
	return fault
}
