package api

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"

	"github.com/belfryhq/belfry/eventlog"
)

// RefInput is a reference as callers write it: an id, a unique name, or
// {"id": "…"}.
type RefInput struct {
	IDOrName string
	IsID     bool // written as an object, so it is an id and never a name
}

var errRef = errors.New(`a reference is an id, a name, or {"id": "…"}`)

// UnmarshalJSONFrom reads any form of a reference. In an object, only the id counts. The object may
// also have a name, as references in records do.
func (r *RefInput) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	kind := d.PeekKind()
	if kind == jsontext.KindString {
		r.IsID = false
		return json.UnmarshalDecode(d, &r.IDOrName)
	}
	if kind == jsontext.KindBeginObject {
		var ref struct {
			ID   string `json:"id"`
			Name string `json:"name"`
		}
		if err := json.UnmarshalDecode(d, &ref, json.RejectUnknownMembers(true)); err != nil {
			return err
		}
		if ref.ID == "" {
			return errRef
		}
		r.IDOrName, r.IsID = ref.ID, true
		return nil
	}
	if err := d.SkipValue(); err != nil {
		return err
	}
	return errRef
}

// MarshalJSONTo writes the shorter form.
func (r RefInput) MarshalJSONTo(e *jsontext.Encoder) error {
	if r.IsID {
		return json.MarshalEncode(e, eventlog.Ref{ID: r.IDOrName})
	}
	return e.WriteToken(jsontext.String(r.IDOrName))
}
