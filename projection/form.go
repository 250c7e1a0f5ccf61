package projection

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"reflect"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/work"
)

// rowsVersion must grow when Evolve, a key or an index row changes, and the fields of the rows stay the same.
const rowsVersion = 25

// Form identifies the format of this release's rows: a hash of their fields and of rowsVersion. Do not compare or open
// stores of another form; fold the log instead.
func Form() string { return form() }

var form = sync.OnceValue(hashForm)

func hashForm() string {
	h := sha256.New()
	_, _ = fmt.Fprintln(h, rowsVersion) // a hash never refuses
	for _, row := range []any{head{}, Job{}, Step{}, eventlog.CallRow{}, Trigger{}, Deletion{}, ruleTally{}, MissedMessage{}, family{}, gateRow{}, Version{}, Scheduled{}, keyBegan{}, RecordChange{}, SkippedSpan{}, Secret{}, Variable{}, work.Row{}} {
		describe(h, reflect.TypeOf(row), map[reflect.Type]bool{})
	}
	for _, kind := range eventlog.Kinds() {
		if kind.Definition {
			describe(h, reflect.TypeOf(newRecord(kind.Entity)), map[reflect.Type]bool{})
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
}

// describe writes down which fields a type has in CBOR, and of which types. It
// follows each struct once.
func describe(to io.Writer, t reflect.Type, seen map[reflect.Type]bool) {
	_, _ = fmt.Fprintln(to, t.Kind())
	switch t.Kind() {
	case reflect.Map:
		describe(to, t.Key(), seen)
		describe(to, t.Elem(), seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		describe(to, t.Elem(), seen)
	case reflect.Struct:
		if seen[t] {
			return
		}
		seen[t] = true
		for n := range t.NumField() {
			if f := t.Field(n); f.IsExported() && f.Tag.Get("cbor") != "-" {
				_, _ = fmt.Fprintln(to, f.Name, f.Tag.Get("cbor"))
				describe(to, f.Type, seen)
			}
		}
	default: // a type without fields is described by its kind
	}
}

// StoredForm returns the Form of the release that wrote a store, or "" for an empty one.
func StoredForm(rows Reader) (string, error) {
	form, err := rows.Get([]byte(keyForm))
	return string(form), err
}
