package api

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
)

// Belfry uses the next version of encoding/json. For types whose JSON is not that of a plain struct,
// MarshalJSON and UnmarshalJSON make the present version write and read the same.

// MarshalJSON writes the same as MarshalJSONTo.
func (r RefInput) MarshalJSON() ([]byte, error) { return json.Marshal(r) }

// UnmarshalJSON reads the same as UnmarshalJSONFrom.
func (r *RefInput) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, r) }

// MarshalJSONTo writes the record, or {"error": …}.
func (r ItemResult) MarshalJSONTo(e *jsontext.Encoder) error {
	if r.Error != nil {
		return json.MarshalEncode(e, ErrorBody{r.Error})
	}
	return json.MarshalEncode(e, r.Item)
}

// UnmarshalJSONFrom reads what MarshalJSONTo wrote.
func (r *ItemResult) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	raw, err := d.ReadValue()
	if err != nil {
		return err
	}
	var body ErrorBody
	mayBeError := bytes.Contains(raw, []byte(`"error"`)) // this spares most items a second parse
	if mayBeError && json.Unmarshal(raw, &body) == nil && body.Error != nil && body.Error.Code != "" {
		r.Error = body.Error
		return nil
	}
	r.Item = nil
	return json.Unmarshal(raw, &r.Item)
}

// MarshalJSON writes the same as MarshalJSONTo.
func (r ItemResult) MarshalJSON() ([]byte, error) { return json.Marshal(r) }

// UnmarshalJSON reads the same as UnmarshalJSONFrom.
func (r *ItemResult) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, r) }

type (
	plainUser      User
	plainUserInput UserInput
)

// MarshalJSONTo writes Further as fields of the user.
func (u User) MarshalJSONTo(e *jsontext.Encoder) error { return json.MarshalEncode(e, plainUser(u)) }

// UnmarshalJSONFrom reads unknown fields into Further.
func (u *User) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return json.UnmarshalDecode(d, (*plainUser)(u))
}

// MarshalJSON writes the same as MarshalJSONTo.
func (u User) MarshalJSON() ([]byte, error) { return json.Marshal(u) }

// UnmarshalJSON reads the same as UnmarshalJSONFrom.
func (u *User) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, u) }

// MarshalJSONTo writes Fields as fields of the request.
func (u UserInput) MarshalJSONTo(e *jsontext.Encoder) error {
	return json.MarshalEncode(e, plainUserInput(u))
}

// UnmarshalJSONFrom reads unknown fields into Fields.
func (u *UserInput) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return json.UnmarshalDecode(d, (*plainUserInput)(u))
}

// MarshalJSON writes the same as MarshalJSONTo.
func (u UserInput) MarshalJSON() ([]byte, error) { return json.Marshal(u) }

// UnmarshalJSON reads the same as UnmarshalJSONFrom.
func (u *UserInput) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, u) }
