package expression

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// withheld stands for a value that is encrypted, wholly or in part. Expressions may compare it with nil, and pass it on: see
// allowPassing. Any other use is an error, after which program.run tries the true values of data.
type withheld struct {
	*hidden // a pointer keeps the type comparable
}

type hidden struct {
	// text has references. With a mask it has *** instead, since the references of a whole result may be very large.
	text   string
	places int // how many references stand in text
	mask   *eventlog.Mask
	part   int  // of the mask, for the first place
	whole  bool // it may be an object or a list

	isName bool // text is the name of a field, which has the value member
	member any

	cipher      Cipher // of its scope, see cipherOf; may be nil
	staysMasked bool   // see Result.StaysMasked
	reason      string // why it cannot even be passed on: see WithholdResult
}

func (w withheld) Error() string {
	const remedy = "use other fields, or let a function read it"

	switch {
	case w.reason != "":
		return w.reason
	case w.mask == nil:
		return "the value is encrypted, so expressions can pass it on but not read it: " + remedy
	}
	return fmt.Sprintf("the result contains the secret %s, so expressions can pass it on but not read it: %s; "+
		"if the value is not confidential, store it with belfry variable set", strings.Join(w.mask.Secrets, ", "), remedy)
}

// MarshalJSON implements json.Marshaler. It fails, since JSON within a text would lack the escapes that the true value needs.
func (w withheld) MarshalJSON() ([]byte, error) {
	switch {
	case !w.staysMasked:
		return nil, w
	case w.isName:
		return marshal(w.member)
	}
	return marshal(w.text)
}

// Result is that of a run or a step. Its own text never counts as a reference.
type Result struct {
	Value jsontext.Value
	Masks eventlog.Masks
	// StaysMasked is set while a member runs release 0.7.0, which would give code the references themselves. Lists and objects
	// then pass with ***, and a value that an expression selects does not pass.
	StaysMasked bool

	cipher Cipher
}

// Withhold makes expressions fail if they read a masked value in the result of a step. With "", it is that of the event.
func (s *Scope) Withhold(step string, result Result) {
	if len(result.Masks) == 0 {
		return
	}

	result.cipher = s.cipher
	for n := range result.Masks {
		s.secrets = append(s.secrets, result.Masks[n].Secrets...)
	}

	set := func(owner any, number func(string) any) {
		if fields, ok := owner.(map[string]any); ok {
			fields["result"] = result.read(decoderOf(result.Value), result.Masks, number)
		}
	}
	if step != "" {
		set(s.Steps[step], number)
		return
	}
	set(s.Event, number)
	set(s.exact, exactNumber)
}

// read counts the masked places as eventlog.Masks.AsData does.
func (r Result) read(d *jsontext.Decoder, masks eventlog.Masks, number func(string) any) any {
	switch {
	case len(masks) == 0:
		return reader{number: number}.read(d)
	case len(masks[0].At) > 0:
		return r.readList(d, masks.ByElement(), number)
	case masks[0].Whole:
		_ = d.SkipValue() // the JSON is valid
		return withheld{&hidden{text: encrypted.Masked, places: 1, mask: &masks[0], whole: true, cipher: r.cipher, staysMasked: r.StaysMasked}}
	}

	next := 0
	hide := func(text string) *hidden {
		if !strings.Contains(text, encrypted.Masked) {
			return nil
		}

		h := &hidden{text: text, places: len(eventlog.MaskedPlace.FindAllStringIndex(text, -1)), mask: &masks[0], part: next}
		h.cipher = r.cipher
		h.staysMasked = r.StaysMasked
		next += h.places

		if !h.mask.Hides(text) {
			return nil
		}
		return h
	}
	return reader{number: number, hide: hide}.read(d)
}

func (r Result) readList(d *jsontext.Decoder, masks map[int]eventlog.Masks, number func(string) any) any {
	if d.PeekKind() != jsontext.KindBeginArray {
		return reader{number: number}.read(d)
	}

	return readElements(d, func(n int) any { return r.read(d, masks[n], number) })
}

// hideReferences is reader.hide for data. The leader has encrypted any other text that looks like a reference.
func hideReferences(text string) *hidden {
	if !encrypted.InString(text) {
		return nil
	}

	_, whole := encrypted.Parse(text)
	return &hidden{text: text, places: len(encrypted.Values([]byte(text))), whole: whole}
}

// WithholdResult makes expressions fail with reason if they read the result of a step, or pass it on. A default does not apply.
func (s *Scope) WithholdResult(step, reason string) {
	if fields, ok := s.Steps[step].(map[string]any); ok {
		fields["result"] = withheld{&hidden{whole: true, reason: reason}}
	}
}

// findWithheld returns the error for the withheld values within a value, or nil. It is the same in any order of a map.
func findWithheld(value any) (found error) {
	keepFirst := func(element any) {
		err := findWithheld(element)
		if err != nil && (found == nil || err.Error() < found.Error()) {
			found = err
		}
	}

	switch v := value.(type) {
	case withheld:
		return v
	case []any:
		for _, element := range v {
			keepFirst(element)
		}
	case map[string]any:
		for _, element := range v {
			keepFirst(element)
		}
	case map[any]any: // of fromPairs
		for _, element := range v {
			keepFirst(element)
		}
	case map[any][]any: // of groupBy
		for _, element := range v {
			keepFirst(element)
		}
	}
	return found
}

// checkComparison returns an error if a withheld value may decide whether two values are equal. It cannot if their types
// or their lengths differ, as in event.result != {}.
func checkComparison(a, b any) error {
	err := findWithheld([]any{a, b})
	if err == nil {
		return nil
	}

	x := reflect.ValueOf(a)
	y := reflect.ValueOf(b)
	_, aIsWithheld := a.(withheld)
	_, bIsWithheld := b.(withheld)
	if aIsWithheld || bIsWithheld || x.Kind() == y.Kind() && x.Len() == y.Len() {
		return err
	}
	return nil
}

// withheldError returns nil unless a withheld value has caused an error. The library reports only the type of such a value.
func (s *Scope) withheldError(err error) error {
	if w, ok := errors.AsType[withheld](err); ok {
		return w
	}
	if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("%T", withheld{})) {
		return nil
	}

	w := withheld{new(hidden)}
	if len(s.secrets) > 0 {
		w.mask = &eventlog.Mask{Secrets: slices.Compact(slices.Sorted(slices.Values(s.secrets)))}
	}
	return w
}

// use is spend for a value that the expression reads.
func use(args ...any) (any, error) {
	if w, ok := args[0].(withheld); ok {
		return nil, w
	}
	return spend(args...)
}
