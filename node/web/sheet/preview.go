package sheet

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// preview is what an import of the web UI would send.
type preview struct {
	Sheets  []string `json:"sheets,omitempty"`
	Columns []Column `json:"columns"`
	// Parts has the accepted rows. Each part fits in one item.create_many.
	Parts   [][]accepted `json:"parts"`
	Refused []refused    `json:"refused"`
	Notes   []string     `json:"notes"`
}

// accepted is a row that passes all checks that need no state.
type accepted struct {
	Line      int            `json:"line"`
	Item      jsontext.Value `json:"item"`
	DerivedID bool           `json:"derived_id"`
}

// refused is a row that the import leaves out.
type refused struct {
	Line   int    `json:"line"`
	Reason string `json:"reason"`
	Field  string `json:"field,omitzero"` // of the item, or of Import
}

// ErrTooLarge refuses a sheet beyond the limits of a preview.
func ErrTooLarge() error { return previewLimits.exceeded() }

// Preview reads the sheet for the user of a client, within the limits of the web UI. It stores nothing, and returns JSON.
func (in Import) Preview(ctx context.Context, now time.Time, c *client.Client) ([]byte, error) {
	in.User = c.User()

	p, err := in.preview(ctx, now, func(t target) (definition, error) { return fetch(ctx, c, t) })
	if err != nil {
		return nil, err
	}
	return json.Marshal(p)
}

func (in Import) preview(ctx context.Context, now time.Time, lookUp lookUp) (preview, error) {
	if len(in.File) > PreviewBytesMax {
		return preview{}, ErrTooLarge()
	}

	in.Zone = cmp.Or(in.Zone, "UTC") // so that each due time gets an offset
	in.Check = true

	f, err := in.read(ctx, now, previewLimits, lookUp)
	if refusal := api.AsError(err); refusal != nil && refusal.Code == api.Invalid && refusal.Field == "file" {
		refusal.Message = "the sheet cannot be read: " + refusal.Message
	}
	if err != nil {
		return preview{}, err
	}

	p := preview{Sheets: f.Sheets, Columns: f.Columns, Notes: f.Notes}
	var rows []accepted

	for _, row := range f.Rows {
		if row.Refusal != nil {
			p.Refused = append(p.Refused, refused{Line: row.Line, Reason: row.Refusal.Message, Field: row.Refusal.Field})
			continue
		}

		row.addZoneToDelay(in.Zone)
		rows = append(rows, accepted{Line: row.Line, Item: row.Item, DerivedID: row.DerivedID})
	}

	if len(rows) > 0 {
		p.Parts = api.Parts(rows, func(row accepted) int { return len(row.Item) })
	}
	return p, nil
}

// addZoneToDelay gives a zone to an item with after that has none. The CLI does not.
func (r *Row) addZoneToDelay(name string) {
	if fields := membersOf(r.Item); fields["after"] != nil && fields["time_zone"] == nil && name != "UTC" {
		r.addField("time_zone", name)
	}
}
