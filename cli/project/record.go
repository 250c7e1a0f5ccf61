package project

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/command"
)

// Belfry answers requests. Its errors are an *api.Error. Several goroutines ask at once.
type Belfry interface {
	Ask(ctx context.Context, entity, verb string, request any) (jsontext.Value, error)
}

// record is one that Belfry has, or would have after a dry run.
type record struct {
	api.Meta
	api.Edits
	Applied      *api.Applied   `json:"applied"`
	PauseReason  string         `json:"pause_reason"`
	PausedUntil  eventlog.Time  `json:"paused_until"`
	Paused       jsontext.Value `json:"paused"` // of a limit or a function
	PausedGroups jsontext.Value `json:"paused_groups"`
	Note         string         `json:"note"`
	Task         eventlog.Task  `json:"task"`
	Hidden       []string       `json:"hidden"`
	Masked       []string       `json:"masked"`

	entity eventlog.Entity
	fields api.Fields // of api.SettableOf

	asFirstSent map[string]string // the hashes of the fields before a user changed any: see readManualChanges
}

func (r *record) String() string { return describe(r.entity, r.Name) }

func decodeRecord(entity eventlog.Entity, raw jsontext.Value) (*record, error) {
	r := &record{entity: entity, fields: api.SettableOf(entity, raw)}
	if err := json.Unmarshal(raw, r); err != nil {
		return nil, fmt.Errorf("a %s cannot be read: %w: use the same version of belfry as the server", entity, err)
	}
	if len(r.Hidden) > 0 {
		return nil, api.Errorf(api.Forbidden, "", "your role may not see all of %v: ask a superuser for the role editor", r)
	}
	return r, nil
}

// complete reads a function anew, since lists leave out its files and its lock.
func (r *record) complete(ctx context.Context, belfry Belfry) error {
	if r == nil || r.entity != eventlog.EntityFunction || r.isTask() {
		return nil
	}
	raw, err := belfry.Ask(ctx, string(r.entity), "get", api.Get{ID: r.ID})
	if err != nil {
		return err
	}
	whole, err := decodeRecord(r.entity, raw)
	if err == nil {
		*r = *whole
	}
	return err
}

func (r *record) isTask() bool { return r.Task.Name != "" }

// needsAgain says that the file of a rule must name again, although that has its default.
func (r *record) needsAgain() bool {
	var rule api.Rule
	return r.entity == eventlog.EntityRule && json.Unmarshal(api.JSON(r.fields), &rule) == nil && command.ReplacesWithoutDelay(&rule.RuleSpec)
}

func (r *record) changedByHand(field string) bool { return slices.Contains(r.ChangedByHand, field) }

// records are all of a Belfry that a project may own.
type records struct {
	all    []*record // by kind, the oldest first
	byID   map[string]*record
	byName map[named][]*record
	// hasKeyed says that schedules with a key are left out. They belong to their backend, so a project neither adopts nor exports them.
	hasKeyed bool
}

func hasKey(schedule jsontext.Value) bool {
	var t struct {
		Key    string   `json:"key"`
		Hidden []string `json:"hidden"`
	}
	_ = json.Unmarshal(schedule, &t) // decodeRecord has read it
	return t.Key != "" || slices.Contains(t.Hidden, "key")
}

// named returns the oldest record of a name, or nil.
func (rs *records) named(entity eventlog.Entity, name string) *record {
	if found := rs.byName[named{entity, name}]; len(found) > 0 {
		return found[0]
	}
	return nil
}

func readRecords(ctx context.Context, belfry Belfry) (*records, error) {
	rs := &records{byID: map[string]*record{}, byName: map[named][]*record{}}
	for _, entity := range api.Ownable() {
		var listed []jsontext.Value
		in := api.List{Limit: new(api.PageMax), Strong: true}
		for page, err := range client.Pages[api.Page[jsontext.Value]](ctx, belfry, string(entity)+".list", in) {
			if err != nil {
				return nil, err
			}
			listed = append(listed, page.Records...)
		}

		for n := len(listed) - 1; n >= 0; n-- {
			r, err := decodeRecord(entity, listed[n])
			if err != nil {
				return nil, err
			}
			if entity == eventlog.EntityTrigger && hasKey(listed[n]) {
				rs.hasKeyed = true
				continue
			}

			rs.all, rs.byID[r.ID] = append(rs.all, r), r
			rs.byName[named{entity, r.Name}] = append(rs.byName[named{entity, r.Name}], r)
		}
	}
	return rs, nil
}

// fingerprint differs between two readings if a record was changed between them. A trigger that only fires does not count.
func (rs *records) fingerprint() string {
	var b strings.Builder
	for _, r := range rs.all {
		fmt.Fprintln(&b, r.ID, int64(r.ModifiedDate))
	}
	return b.String()
}

// idOf is the id in a reference that is written as an object.
func idOf(ref jsontext.Value) string {
	var in api.RefInput
	_ = json.Unmarshal(ref, &in) // Belfry or refTo has written it
	return in.IDOrName
}

func refTo(id string) jsontext.Value { return api.JSON(api.RefInput{IDOrName: id, IsID: true}) }

// targets lists the ids of the functions, automations and calendars to which fields refer.
func targets(fields api.Fields) (ids []string) {
	fields.Refs(func(to eventlog.Entity, ref jsontext.Value, _ string) jsontext.Value {
		if to != eventlog.EntityUser {
			ids = append(ids, idOf(ref))
		}
		return ref
	})
	return ids
}
