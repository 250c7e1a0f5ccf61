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

// addIDs gives each item without an id one that is a hash of its content, the user and the salt. So Belfry recognizes an
// item that is sent again. With another salt, people store the same file once more.
func addIDs(rows []Row, user, salt string) {
	ids := newIDs(user, salt)
	formerIDs := newIDs(user, salt)
	hasFormer := slices.ContainsFunc(rows, func(row Row) bool { return len(row.former) > 0 })

	for n := range rows {
		row := &rows[n]

		fields := membersOf(row.Item)
		if fields == nil || fields["id"] != nil {
			continue // if it is not an item, Belfry refuses it
		}

		comma := ","
		if len(fields) == 0 {
			comma = ""
		}

		id := ids.next(fields)
		row.DerivedID = true
		row.Item = slices.Concat([]byte(`{"id":"`+id+`"`+comma), bytes.TrimSpace(row.Item)[1:])

		if hasFormer {
			row.restoreFormer(fields)
			row.FormerID = formerIDs.next(fields)
			row.former = nil // to free its memory
		}
		if row.FormerID == id {
			row.FormerID = ""
		}
	}
}

// ids derives the ids of a file. Equal rows get different ones.
type ids struct {
	user, salt string
	equal      map[[sha256.Size]byte]int
}

func newIDs(user, salt string) ids { return ids{user, salt, map[[sha256.Size]byte]int{}} }

func (i ids) next(fields map[string]jsontext.Value) string {
	content := fmt.Appendf(nil, "%q %q %s ", i.user, i.salt, canonicalItem(fields))

	first := sha256.Sum256(append(content, '1'))
	i.equal[first]++
	return idOf(strconv.AppendInt(content, int64(i.equal[first]), 10))
}

// NextID returns the id for a row whose derived id belongs to an item that will not run.
func NextID(id string) string { return idOf([]byte(id)) }

func idOf(content []byte) string {
	sum := sha256.Sum256(content)
	return eventlog.PrefixItem + base32.HexEncoding.EncodeToString(sum[:])[:idLength]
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
