package sheet

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// addIDs gives each item without an id one that is a hash of its content, the user, and the
// text in again. So Belfry recognises an item that is sent again. Equal rows get different
// ids. With another text in again, people store the same file once more.
func addIDs(rows []Row, user, again string) {
	equal := map[[sha256.Size]byte]int{}
	for n := range rows {
		var fields map[string]jsontext.Value
		if json.Unmarshal(rows[n].Item, &fields, lenient()) != nil || fields == nil || fields["id"] != nil {
			continue // if it is not an item, Belfry refuses it
		}
		rows[n].restoreFormer(fields)
		content := fmt.Appendf(nil, "%q %q %s ", user, again, canonicalItem(fields))
		first := sha256.Sum256(append(content, '1'))
		equal[first]++
		sum := sha256.Sum256(strconv.AppendInt(content, int64(equal[first]), 10))
		id, _ := json.Marshal(eventlog.PrefixItem + base32.HexEncoding.EncodeToString(sum[:])[:idLength]) // letters and digits
		members, comma := bytes.TrimSpace(rows[n].Item)[1:], ","
		if len(fields) == 0 {
			comma = ""
		}
		rows[n].DerivedID = true
		rows[n].Item = slices.Concat([]byte(`{"id":`), id, []byte(comma), members)
	}
}

// keepFormer records the text that 0.7.0 gave a field, if the item gets another.
func (r *Row) keepFormer(field string, c cell) {
	if c.formerText() == c.textFor(field) {
		return
	}

	if r.former == nil {
		r.former = map[string]string{}
	}
	r.former[field] = c.formerText()
}

// restoreFormer changes the fields of the row's item to those that 0.7.0 has hashed.
func (r Row) restoreFormer(fields map[string]jsontext.Value) {
	if len(r.former) == 0 {
		return
	}

	data := membersOf(fields["data"])
	for field, text := range r.former {
		members := fields
		name, isData := strings.CutPrefix(field, dataColumn)
		if isData {
			members = data
		}

		members[name] = encode(text)
		if text == "" {
			delete(members, name)
		}

		if isData {
			fields["data"] = encode(data)
		}
		if isData && len(data) == 0 {
			delete(fields, "data")
		}
	}
}

// canonicalItem returns the same text for the same item. The order of the fields and the format of
// the time do not matter, because spreadsheets change the format.
func canonicalItem(fields map[string]jsontext.Value) jsontext.Value {
	var at string
	if json.Unmarshal(fields["run_date_time"], &at) == nil {
		if t, err := command.ParseTime("", at); err == nil {
			fields["run_date_time"], _ = json.Marshal(t.String()) // digits
		}
	}
	text, err := json.Marshal(fields, json.Deterministic(true), lenient())
	content := jsontext.Value(text)
	if err == nil {
		_ = content.Format(jsontext.ReorderRawObjects(true), lenient()) // it is valid
	}
	return content
}

// idLength is the length of Belfry's ids without their prefix.
const idLength = 26
