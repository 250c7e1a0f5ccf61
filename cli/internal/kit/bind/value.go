package bind

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Value is what was typed for one flag. Only the field for the flag's kind is set.
type Value struct {
	Name   string // of the flag, for errors
	Text   string
	Texts  []string
	Bool   bool
	Int    int
	Uint64 uint64

	files input.Reader
	now   func() time.Time
}

// List splits the text at commas and spaces.
func (v Value) List() []string {
	return strings.FieldsFunc(v.Text, func(r rune) bool { return r == ',' || r == ' ' })
}

// Names returns the texts of a repeated flag. A single empty text means none, so that an update can remove all.
func (v Value) Names() []string {
	if len(v.Texts) == 1 && v.Texts[0] == "" {
		return []string{}
	}
	return v.Texts
}

// Duration reads a duration that is 0 or more.
func (v Value) Duration() (time.Duration, error) {
	d, err := eventlog.ParseDuration(v.Text)
	if err != nil {
		return 0, input.Usagef("--%s: %v", v.Name, err)
	}
	if d < 0 {
		return 0, input.Usagef("--%s %v is negative: use a duration such as 90s, 1h30m or 3d", v.Name, d)
	}
	return time.Duration(d), nil
}

// Time reads a time, an age such as 2h, or +2h for 2 hours from now.
func (v Value) Time() string {
	d, err := eventlog.ParseDuration(strings.TrimPrefix(v.Text, "-"))
	if err != nil {
		return v.Text // Belfry checks it
	}

	if !strings.HasPrefix(v.Text, "+") {
		d = -d
	}
	return eventlog.TimeOf(v.now().Add(time.Duration(d))).String()
}

func (v Value) status() api.Status {
	if v.Text == "" {
		return ""
	}
	return api.Status(strings.ToUpper(v.Text[:1]) + strings.ToLower(v.Text[1:]))
}

// Retry reads a number of attempts, or the whole policy as JSON.
func (v Value) Retry() (*api.RetryInput, error) {
	if n, err := strconv.Atoi(v.Text); err == nil {
		return &api.RetryInput{MaxAttempts: &n}, nil
	}

	var policy api.RetryInput
	if err := json.Unmarshal([]byte(v.Text), &policy, json.RejectUnknownMembers(true)); err != nil {
		return nil, input.Usagef(`--%s %s is not valid: write a number of attempts, or {"max_attempts": 3, "backoff": "10s", "multiplier": 2, "max_backoff": "10m"}`, v.Name, v.Text)
	}
	return &policy, nil
}

// File reads the file of code that the flag names; "-" is standard input.
func (v Value) File() (string, error) {
	text, err := v.readFile(v.Text, api.CodeBytesMax)
	if err != nil {
		return "", err
	}
	return string(text), v.checkSize(len(text), api.CodeBytesMax)
}

// Data reads the arguments of a run.
func (v Value) Data() (jsontext.Value, error) {
	return v.JSON(api.DataBytesMax, `{"to": "Ann", "days": 3}`)
}

// JSON reads a JSON text, or the file in @FILE. Belfry takes limit bytes of it. Errors show the example.
func (v Value) JSON(limit eventlog.Size, example string) (jsontext.Value, error) {
	text := []byte(v.Text)
	source := "--" + v.Name
	advice := "write it like '" + example + "', in single quotes"

	if path, isFile := strings.CutPrefix(v.Text, "@"); isFile {
		content, err := v.readFile(path, limit)
		if err != nil {
			return nil, err
		}

		text = content
		source += " " + path
		advice = "write it like " + example
	}

	value, err := input.ParseJSON(source, text, advice)
	if err != nil {
		return nil, err
	}
	return value, v.checkSize(len(value), limit)
}

func (v Value) readFile(path string, limit eventlog.Size) ([]byte, error) {
	text, err := v.files.Read(path, input.ValueFileMax, fmt.Sprintf("Belfry takes at most %v", limit))
	if err != nil {
		return nil, input.Usagef("--%s: %v", v.Name, err)
	}
	return text, nil
}

// checkSize refuses a value that no request has room for. Belfry checks the smaller ones.
func (v Value) checkSize(size int, limit eventlog.Size) error {
	if size < api.RequestBytesMax {
		return nil
	}
	return input.Usagef("--%s has %d KiB: Belfry takes at most %v", v.Name, size>>10, limit)
}
