package sheet

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// ids derives the ids of a file's items from their content, the user and the salt. So Belfry recognizes an item that is
// sent again. With another salt, people store the same file once more.
type ids struct {
	prefix string // of each content
	equal  map[[sha256.Size]byte]equalRows
}

// equalRows counts the rows with one content, since each needs an id of its own.
type equalRows struct{ now, former int }

func newIDs(user, salt string, rows int) ids {
	return ids{fmt.Sprintf("%q %q ", user, salt), make(map[[sha256.Size]byte]equalRows, rows)}
}

// add gives an item its id, unless it has one.
func (i ids) add(row *Row, fields *object) {
	if fields.has("id") {
		return
	}

	var room [usualMembers]member

	content, hash := i.contentOf(append(room[:0], *fields...))
	equal := i.equal[hash]
	equal.now++

	id := numbered(content, equal.now)

	hasFormer := len(row.former) > 0
	if hasFormer {
		i.equal[hash] = equal
		content, hash = i.contentOf(row.formerFields(slices.Clone(*fields)))
		equal = i.equal[hash]
	}

	equal.former++
	i.equal[hash] = equal

	if hasFormer || equal.former != equal.now {
		row.FormerID = numbered(content, equal.former)
	}
	if row.FormerID == id {
		row.FormerID = ""
	}

	*fields = slices.Insert(*fields, 0, member{"id", quote(id)})
	row.DerivedID = true
	row.former = nil // to free its memory
}

// contentOf returns the same text for the same item, and may change the fields. Their order and the format of the time do
// not matter, because spreadsheets change the format.
func (i ids) contentOf(fields object) (content []byte, hash [sha256.Size]byte) {
	if at, err := command.ParseTime("", fields.text(dueField)); err == nil {
		fields.set(dueField, quote(at.String()))
	}

	item := fields.sorted().json()
	_ = item.Format(jsontext.ReorderRawObjects(true), lenient) // it is valid

	const numberBytes = 8 // see numbered

	content = append(make([]byte, 0, len(i.prefix)+len(item)+numberBytes), i.prefix...)
	content = append(append(content, item...), ' ')
	return content, sha256.Sum256(content)
}

// numbered returns the id of the nth row with a content.
func numbered(content []byte, n int) string { return idOf(strconv.AppendInt(content, int64(n), 10)) }

// NextID returns the id for a row whose derived id belongs to an item that will not run.
func NextID(id string) string { return idOf([]byte(id)) }

func idOf(content []byte) string {
	sum := sha256.Sum256(content)

	const usedBytes = 20 // whole groups of base32 that cover idLength

	var text [usedBytes * 8 / 5]byte
	base32.HexEncoding.Encode(text[:], sum[:usedBytes])
	return eventlog.PrefixItem + string(text[:idLength])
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

// formerFields changes the fields of the row's item to those that 0.7.0 has hashed.
func (r *Row) formerFields(fields object) object {
	data := split(fields.get("data"))

	for field, text := range r.former {
		members := &fields
		name, isData := strings.CutPrefix(field, dataColumn)
		if isData {
			members = &data
		}

		members.set(name, quote(text))
		if text == "" {
			members.remove(name)
		}

		if isData {
			fields.set("data", data.json())
		}
		if isData && len(data) == 0 {
			fields.remove("data")
		}
	}
	return fields
}

// idLength is the length of Belfry's ids without their prefix.
const idLength = 26
