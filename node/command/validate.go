package command

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"math"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
)

var poolName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,31}$`)

const lettersAndDigits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

// checkID refuses an id that a caller may not choose.
func checkID(prefix, id string) error {
	suffix, ok := strings.CutPrefix(id, prefix)
	if !ok || len(suffix) < 16 || len(suffix) > 36 || strings.TrimLeft(suffix, lettersAndDigits) != "" {
		return api.Errorf(api.Invalid, "id", "%s is not an id: use %s and 16 to 36 letters and digits, or leave it out", show(id), prefix)
	}
	return nil
}

// show quotes what a caller sent, short enough for one line.
func show(s string) string {
	const most = 60
	b, _ := jsontext.AppendQuote(nil, api.Cut(s, most)) // fails only for invalid UTF-8
	return string(b)
}

func checkName(name string) error {
	if name == "" {
		return api.Errorf(api.Invalid, "name", "name is missing: give 1 to %d characters", api.NameLengthMax)
	}
	return checkText("name", name, 1, api.NameLengthMax)
}

// checkGiven refuses a new function without code and a new trigger without a schedule. Empty texts
// count as given: the checks of their content refuse them.
func checkGiven(record draft, request Body) error {
	var field, advice string
	switch record := record.(type) {
	case *functionDraft:
		if record.Task != (eventlog.Task{}) {
			return nil
		}
		field, advice = "code", "give Python that defines execute(current_user, **kwargs)"
	case *triggerDraft:
		field, advice = "cron_schedule", `write it like "0 12 * * 5", every Friday at 12:00 UTC`
	default:
		return nil
	}
	return must(request.Kind(field) == jsontext.KindString, api.Invalid, field, "%s is missing: %s", field, advice)
}

// checkDescription bounds the description that a request brings, for records of any kind.
func checkDescription(request Body) error {
	description, _ := request.Text("description")
	return must(utf8.RuneCountInString(description) <= api.DescriptionLengthMax, api.Invalid, "description",
		"description has more than %d characters: shorten it", api.DescriptionLengthMax)
}

// checkActive refuses an update of a trigger or a rule that sets active to null. The default is true, so a client that
// writes unset fields as null would resume a paused trigger.
func checkActive(entity eventlog.Entity, request Body) error {
	if entity != eventlog.EntityTrigger && entity != eventlog.EntityRule {
		return nil
	}
	return must(request.Kind("active") != jsontext.KindNull, api.Invalid, "active", "active is true or false: leave it out to keep it as it is")
}

// checkRange refuses a value outside of least to most.
func checkRange[T cmp.Ordered](field string, value, least, most T) error {
	if value < least || value > most {
		return api.Errorf(api.Invalid, field, "%v is out of range: use %v to %v", value, least, most)
	}
	return nil
}

// storedDurationMax is the longest duration that all releases can read in an event.
const storedDurationMax eventlog.Duration = 1 << 61

func checkStoredDuration(field string, d eventlog.Duration) error {
	return must(d >= 0 && d <= storedDurationMax, api.Invalid, field, "%s is out of range: use 0s to at most 73 years", d.InDays())
}

// checkStartWithin refuses a time so short that runs would expire on an idle Belfry. 0 is no bound.
func checkStartWithin(d eventlog.Duration) error {
	if d == 0 || d >= api.StartWithinMin && d <= api.StartWithinMax {
		return nil
	}
	return api.Errorf(api.Invalid, "start_within", "%v is out of range: use %v to %s, or 0s for no limit", d, api.StartWithinMin, api.StartWithinMax.InDays())
}

// checkOneOf refuses a value that is not one of two.
func checkOneOf[T ~string](field string, value, one, other T) error {
	return must(value == one || value == other, api.Invalid, field, "%s is not a valid value: use %q or %q", show(string(value)), one, other)
}

// checkOneOfThree refuses a value that is not one of three.
func checkOneOfThree[T ~string](field string, value, one, second, third T) error {
	return must(value == one || value == second || value == third, api.Invalid, field, "%s is not a valid value: use %q, %q or %q", show(string(value)), one, second, third)
}

// readOnly refuses a field that only Belfry sets.
func readOnly[T comparable](field string, value, old T) error {
	if value != old {
		return unknownField(field)
	}
	return nil
}

// must returns an error unless the condition holds.
func must(holds bool, code api.Code, field, format string, args ...any) error {
	if holds {
		return nil
	}
	return api.Errorf(code, field, format, args...)
}

// checkText bounds a one-line text, in characters.
func checkText(field, s string, least, most int) error {
	if n := utf8.RuneCountInString(s); n < least || n > most {
		return api.Errorf(api.Invalid, field, "%s has %d characters: use %d to %d", field, n, least, most)
	}
	if strings.IndexFunc(s, unicode.IsControl) >= 0 {
		return api.Errorf(api.Invalid, field, "%s contains a control character: take it out", field)
	}
	return nil
}

func checkReason(reason string) error {
	return checkText("reason", reason, 0, api.ReasonLengthMax)
}

func checkRetry(field string, attempts int, multiplier float64, backoff, most eventlog.Duration) error {
	if math.IsNaN(multiplier) {
		multiplier = 0
	}
	if err := cmp.Or(
		checkRange(field+".max_attempts", attempts, 1, api.AttemptsMax), checkRange(field+".multiplier", multiplier, 1, 100),
		checkRange(field+".backoff", backoff, 0, api.BackoffMax), checkRange(field+".max_backoff", most, 0, api.BackoffMax),
	); err != nil {
		return err
	}
	if most < backoff {
		return api.Errorf(api.Invalid, field+".max_backoff", "%v is shorter than the backoff of %v: make it longer", most, backoff)
	}
	return nil
}

// parseData checks the data of a run, and normalizes it; nil if absent.
func parseData(data jsontext.Value) (jsontext.Value, error) {
	if len(data) == 0 || data.Kind() == jsontext.KindNull {
		return nil, nil
	}
	if data.Kind() != jsontext.KindBeginObject {
		return nil, api.Errorf(api.Invalid, "data", "data must be a JSON object, such as {\"key\": \"value\"}")
	}
	data, err := eventlog.NormalizeJSON(data)
	if err != nil {
		return nil, api.Errorf(api.Invalid, "data", "data is not JSON: %v", err)
	}
	if err := checkDataSize("data", data, api.DataBytesMax); err != nil {
		return nil, err
	}
	if depth(data) > api.DepthMax {
		return nil, api.Errorf(api.Invalid, "data", "data is nested more than %d deep: flatten it", api.DepthMax)
	}
	if hasMember(data, "current_user") {
		return nil, api.Errorf(api.Invalid, "data.current_user", "current_user is the function's first argument: choose another key")
	}
	return data, nil
}

// checkDataSize explains why the size may be above what the caller has sent.
func checkDataSize(field string, data jsontext.Value, bytesMax int) error {
	switch {
	case len(data) <= bytesMax:
		return nil
	case encrypted.In(data):
		return api.Errorf(api.TooLarge, field, "%s has %d bytes after its secrets are encrypted, more than %d: store it elsewhere and pass a reference", field, len(data), bytesMax)
	}
	return api.Errorf(api.TooLarge, field, "%s has %d bytes, more than %d: store it elsewhere and pass a reference", field, len(data), bytesMax)
}

// depth is how deep a valid JSON value nests.
func depth(v jsontext.Value) int {
	deepest, now, quoted := 0, 0, false
	for n := 0; n < len(v); n++ {
		switch c := v[n]; {
		case quoted && c == '\\':
			n++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			now++
			deepest = max(deepest, now)
		case c == '}' || c == ']':
			now--
		}
	}
	return deepest
}

// hasMember says whether a valid object has a member of this name.
func hasMember(object jsontext.Value, name string) bool {
	return bytes.Contains(object, []byte(name)) && ReadBody(object).Has(name)
}
