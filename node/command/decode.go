package command

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// Decode reads a request: a JSON object without unknown fields. An empty body is an
// empty object.
func Decode[T any](body []byte) (T, error) {
	var to T
	return to, decode(body, &to)
}

func decode(body []byte, to any, options ...json.Options) error {
	if len(body) == 0 {
		return nil
	}
	if kind := jsontext.Value(body).Kind(); kind != jsontext.KindBeginObject && kind != jsontext.KindInvalid {
		return api.Errorf(api.Invalid, "", "a request is a JSON object, such as {}")
	}

	if err := listLimitOf(to).checkJSON(body); err != nil {
		return err
	}

	err := json.Unmarshal(body, to, append(options, json.RejectUnknownMembers(true))...)
	explainQuote(body, err)
	return jsonError(err)
}

// explainQuote replaces the parser's message about a curly or single quote, which text editors and chats put into JSON.
func explainQuote(body []byte, err error) {
	syntax, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return
	}

	c, _ := utf8.DecodeRune(body[min(int(syntax.ByteOffset), len(body)):])
	if c != '"' && unicode.Is(unicode.Quotation_Mark, c) {
		syntax.Err = fmt.Errorf(`write a straight " in place of %c`, c)
	}
}

// jsonError says where a request's JSON is wrong, and what belongs there.
func jsonError(err error) error {
	if err == nil {
		return nil
	}
	if known, ok := errors.AsType[*api.Error](err); ok {
		return known
	}
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return api.Errorf(api.Invalid, pathOf(syntax.JSONPointer), "the request is not JSON: %v at byte %d", syntax.Err, syntax.ByteOffset)
	}
	semantic, ok := errors.AsType[*json.SemanticError](err)
	if !ok {
		return api.Errorf(api.Invalid, "", "the request cannot be read: %v", err)
	}
	field := pathOf(semantic.JSONPointer)
	switch {
	case errors.Is(err, json.ErrUnknownName):
		return unknownField(field)
	case semantic.Err != nil && semantic.JSONKind == 0:
		return api.Errorf(api.Invalid, field, "%v", semantic.Err)
	case semantic.GoType == reflect.TypeFor[[]byte]():
		return api.Errorf(api.Invalid, field, "%s is not base64: encode its bytes as a string, with padding", nameOf(field))
	case semantic.GoType != nil:
		return wrongKind(field, kindOf(semantic.GoType), semantic.JSONKind)
	}
	return api.Errorf(api.Invalid, field, "%s cannot be read: %v", nameOf(field), err)
}

func unknownField(field string) error {
	if field == "where" { // without it, a bulk change would select far more
		return api.Errorf(api.Invalid, field, "only item.list, run.list and their counts take where: find the records with these, and give their ids or keys")
	}
	if field == "text" { // likewise
		return api.Errorf(api.Invalid, field, "there is no field %q here: to select by a text, use item.search or run.search, and give the ids that they find", field)
	}
	return api.Errorf(api.Invalid, field, "there is no field %q here: take it out", field)
}

// wrongKind says which kind of JSON a field takes.
func wrongKind(field, want string, got jsontext.Kind) error {
	if strings.Contains(want, got.String()) { // a number, but one that does not fit
		return api.Errorf(api.Invalid, field, "%s must be %s", nameOf(field), want)
	}

	given := got.String()
	switch given {
	case "{":
		given = "an object"
	case "[":
		given = "a list"
	}
	return api.Errorf(api.Invalid, field, "%s must be %s, not %s", nameOf(field), want, given)
}

func nameOf(field string) string {
	if field == "" {
		return "the request"
	}
	return field
}

// pathOf writes /retry/backoff as retry.backoff.
func pathOf(p jsontext.Pointer) string {
	var room [4]string // for most paths
	return strings.Join(slices.AppendSeq(room[:0], p.Tokens()), ".")
}

const aReference = `an id, a name, or {"id": "…"}`

// kindOf names the kind of JSON that a Go type takes.
func kindOf(t reflect.Type) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == reflect.TypeFor[api.RefInput]() {
		return aReference
	}
	switch t.Kind() {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Int, reflect.Int64:
		return "a whole number"
	case reflect.Uint64:
		return "a whole number from 0 on"
	case reflect.Float64:
		return "a number"
	case reflect.Slice:
		return "a list"
	default:
		return "an object"
	}
}

// callerValues reads the values of records as callers write them: times without an offset,
// references by name, a retry with defaults. The errors name the field.
// The decoder remembers in it which reader takes which type, so all requests share one.
var callerValues = json.WithUnmarshalers(json.JoinUnmarshalers(
	json.UnmarshalFromFunc(keepDefault[int]), json.UnmarshalFromFunc(keepDefault[float64]),
	json.UnmarshalFromFunc(readWhole), json.UnmarshalFromFunc(readTime), json.UnmarshalFromFunc(readDuration), json.UnmarshalFromFunc(readSize),
	json.UnmarshalFromFunc(readRef), json.UnmarshalFromFunc(readUser), json.UnmarshalFromFunc(readData), json.UnmarshalFromFunc(readRetry),
	json.UnmarshalFromFunc(readWait), json.UnmarshalFromFunc(readTexts),
))

// keepDefault skips null, which would else set a number within retry to 0.
func keepDefault[T any](d *jsontext.Decoder, _ *T) error {
	if d.PeekKind() != jsontext.KindNull {
		return errors.ErrUnsupported // the next reader takes it
	}
	return d.SkipValue()
}

// readText reads a string. Given is false for null, which leaves the value at its default.
func readText(d *jsontext.Decoder) (text, field string, given bool, err error) {
	raw, err := d.ReadValue()
	field = pathOf(d.StackPointer())
	switch {
	case err != nil || raw.Kind() == jsontext.KindNull:
		return "", field, false, err
	case raw.Kind() != jsontext.KindString:
		return "", field, false, wrongKind(field, "a string", raw.Kind())
	}
	return jsonsplit.Text(raw), field, true, nil
}

// readWhole reads a whole number. Spreadsheets, databases and Python write 2.0 for 2.
func readWhole(d *jsontext.Decoder, to *int) error {
	raw, err := d.ReadValue()
	if err != nil || json.Unmarshal(raw, to) == nil {
		return err
	}
	const exactMax = 1 << 53 // larger numbers lose digits
	number, err := strconv.ParseFloat(string(raw), 64)
	if err != nil || number != math.Trunc(number) || math.Abs(number) > exactMax {
		return wrongKind(pathOf(d.StackPointer()), kindOf(reflect.TypeFor[int]()), raw.Kind())
	}
	*to = int(number)
	return nil
}

func readTime(d *jsontext.Decoder, to *eventlog.Time) error {
	text, field, given, err := readText(d)
	if err != nil || !given || text == "" && (field == "starts_at" || field == "ends_at") { // "" takes them away
		return err
	}
	at, wrong := ParseTime(field, text)
	if wrong != nil {
		return wrong
	}
	*to = at
	return nil
}

func readDuration(d *jsontext.Decoder, to *eventlog.Duration) error {
	text, field, given, err := readText(d)
	if err != nil || !given {
		return err
	}
	if *to, err = eventlog.ParseDuration(text); err != nil {
		return api.Errorf(api.Invalid, field, "%s is not a duration: write it like 90s, 1h30m or 3d", show(text))
	}
	return nil
}

func readSize(d *jsontext.Decoder, to *eventlog.Size) error {
	text, field, given, err := readText(d)
	if err != nil || !given {
		return err
	}
	if *to, err = eventlog.ParseSize(text); err != nil {
		return api.Errorf(api.Invalid, field, "%s is not a size: write it like 512MiB", show(text))
	}
	return nil
}

// readRef reads a reference. A string may be an id or a name: it stays in Name until it is
// resolved.
func readRef(d *jsontext.Decoder, to *eventlog.Ref) error {
	ref, err := reference(d)
	*to = eventlog.Ref{Name: ref.IDOrName}
	if ref.IsID {
		*to = eventlog.Ref{ID: ref.IDOrName}
	}
	return err
}

func readUser(d *jsontext.Decoder, to *eventlog.UserID) error {
	ref, err := reference(d)
	*to = eventlog.UserID(ref.IDOrName)
	return err
}

func reference(d *jsontext.Decoder) (ref api.RefInput, err error) {
	raw, err := d.ReadValue()
	switch {
	case err != nil || raw.Kind() == jsontext.KindNull:
		return ref, err
	case raw.Kind() == jsontext.KindString: // as in most items
		return api.RefInput{IDOrName: jsonsplit.Text(raw)}, nil
	}

	var object api.RefInput
	if json.Unmarshal(raw, &object) != nil {
		return object, wrongKind(pathOf(d.StackPointer()), aReference, raw.Kind())
	}
	return object, nil
}

func readData(d *jsontext.Decoder, to *jsontext.Value) error {
	raw, err := d.ReadValue()
	if err != nil {
		return err
	}
	data, wrong := parseData(raw)
	if wrong != nil {
		return api.InField(wrong, pathOf(d.StackPointer())+strings.TrimPrefix(api.FieldOf(wrong), "data"))
	}
	*to = data
	return nil
}

// readRetry sets absent fields to their defaults.
func readRetry(d *jsontext.Decoder, to *eventlog.Retry) error {
	type fields eventlog.Retry // has no unmarshaler
	r := fields(eventlog.DefaultRetry())
	kind, most := d.PeekKind(), r.MaxBackoff
	const absent = eventlog.Duration(math.MinInt64)
	r.MaxBackoff = absent
	err := json.UnmarshalDecode(d, &r)
	field := pathOf(d.StackPointer())
	if kind == jsontext.KindNull || err != nil {
		return err
	}
	if r.MaxBackoff == absent {
		r.MaxBackoff = max(most, r.Backoff)
	}
	*to = eventlog.Retry(r)
	if wrong := checkRetry(field, r.MaxAttempts, r.Multiplier, r.Backoff, r.MaxBackoff); wrong != nil {
		return wrong
	}
	return nil
}
