package eventlog

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// TimeLayout is the format of every stored and sent time: RFC 3339, UTC, milliseconds.
const TimeLayout = "2006-01-02T15:04:05.000Z"

// Time is in milliseconds since the Unix epoch, always UTC. Zero means no time. Unlike a time.Time, it has
// only one form for each moment, so states compare equal.
type Time int64

// RFC 3339 can write the years 1 to 9999. An event with another year could not be read back.
const (
	timeMin Time = -62_135_596_799_999
	timeMax Time = 253_402_300_799_999
)

// TimeOf rounds t down to the millisecond, and moves it into the years 1 to 9999.
func TimeOf(t time.Time) Time {
	if t.IsZero() {
		return 0
	}
	return min(max(Time(t.UnixMilli()), timeMin), timeMax)
}

// Std is t as a time.Time in UTC.
func (t Time) Std() time.Time {
	if t == 0 {
		return time.Time{}
	}
	return time.UnixMilli(int64(t)).UTC()
}

func (t Time) String() string {
	if t == 0 {
		return ""
	}
	text, _ := t.AppendText(make([]byte, 0, len(TimeLayout)))
	return string(text)
}

// MarshalText writes t in TimeLayout.
func (t Time) MarshalText() ([]byte, error) { return t.AppendText(nil) }

// AppendText appends t in TimeLayout. It begins with RFC3339, which the standard library writes several times as fast.
func (t Time) AppendText(b []byte) ([]byte, error) {
	std := t.Std()
	b, ms := std.AppendFormat(b, time.RFC3339), std.Nanosecond()/int(time.Millisecond)
	return append(b[:len(b)-len("Z")], '.', byte('0'+ms/100), byte('0'+ms/10%10), byte('0'+ms%10), 'Z'), nil
}

// UnmarshalText reads any RFC 3339 time.
func (t *Time) UnmarshalText(b []byte) error {
	std, err := time.Parse(time.RFC3339Nano, string(b))
	if err != nil {
		return err
	}
	if year := std.UTC().Year(); year < 0 || year > 9999 { // in UTC it could not be read back
		return fmt.Errorf("%q is outside the years 0 to 9999 in UTC", b)
	}
	*t = TimeOf(std)
	return nil
}

// Duration is a time.Duration that is written like 90s, 1h30m or 5m.
type Duration time.Duration

// String writes d without zero units at its end: 5m, not 5m0s.
func (d Duration) String() string {
	s := time.Duration(d).String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// InDays writes d for people: 3d12h, not 84h.
func (d Duration) InDays() string {
	const day = Duration(24 * time.Hour)
	switch {
	case d < day:
		return d.String()
	case d%day == 0:
		return fmt.Sprintf("%dd", d/day)
	}
	return fmt.Sprintf("%dd%v", d/day, d%day)
}

// MarshalText writes d as String does.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads d as ParseDuration does.
func (d *Duration) UnmarshalText(b []byte) (err error) {
	*d, err = ParseDuration(string(b))
	return err
}

// Size is a number of bytes that is written like 512MiB.
type Size int64

// sizeUnits has longer suffixes before those that they end with.
func sizeUnits() []struct {
	suffix string
	factor int64
} {
	return []struct {
		suffix string
		factor int64
	}{
		{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, // String writes only these, which all releases read
		{"TiB", 1 << 40}, {"TB", 1e12}, {"GB", 1e9}, {"MB", 1e6}, {"KB", 1e3}, {"B", 1},
	}
}

// ParseSize reads a number of bytes with a unit (512MiB, 1GB, 1.5TiB) or without. It rounds to whole bytes.
func ParseSize(s string) (Size, error) {
	number, factor := s, int64(1)
	for _, u := range sizeUnits() {
		if head, ok := strings.CutSuffix(s, u.suffix); ok {
			number, factor = strings.TrimSpace(head), u.factor
			break
		}
	}
	whole, digits, dotted := strings.Cut(number, ".")
	n, err := strconv.ParseUint(strings.TrimPrefix(whole, "+"), 10, 63)
	if err != nil || int64(n) > (1<<62)/factor || dotted && (factor == 1 || digits == "" || strings.Trim(digits, "0123456789") != "") {
		return 0, fmt.Errorf("%q is not a size such as 512MiB", s)
	}
	fraction, _ := strconv.ParseFloat("0."+digits, 64) // only digits
	return Size(int64(n)*factor + int64(fraction*float64(factor)+0.5)), nil
}

func (s Size) String() string {
	for _, u := range sizeUnits()[:3] {
		if s != 0 && int64(s)%u.factor == 0 {
			return strconv.FormatInt(int64(s)/u.factor, 10) + u.suffix
		}
	}
	return strconv.FormatInt(int64(s), 10) + "B"
}

// MarshalText writes s as String does.
func (s Size) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads s as ParseSize does.
func (s *Size) UnmarshalText(b []byte) (err error) {
	*s, err = ParseSize(string(b))
	return err
}

// Ref refers to another entity. Name is its name at the time of the event.
type Ref struct {
	ID   string `json:"id"`
	Name string `json:"name,omitzero"`
}

// Retry says how often, and after which delays, a failed attempt is repeated.
type Retry struct {
	MaxAttempts int      `json:"max_attempts"`
	Backoff     Duration `json:"backoff"`
	Multiplier  float64  `json:"multiplier"`
	MaxBackoff  Duration `json:"max_backoff"`
}

// MarshalJSONTo writes zero fields too, also in events that leave out other zero fields.
func (r Retry) MarshalJSONTo(e *jsontext.Encoder) error {
	type plain Retry
	return json.MarshalEncode(e, plain(r), json.OmitZeroStructFields(false))
}

// DefaultRetry makes one attempt.
func DefaultRetry() Retry {
	return Retry{
		MaxAttempts: 1,
		Backoff:     Duration(10 * time.Second),
		Multiplier:  2,
		MaxBackoff:  Duration(10 * time.Minute),
	}
}

// Delay is the wait after the n-th failed attempt, counted from 1.
func (r Retry) Delay(n int) Duration {
	d := float64(r.Backoff)
	for range n - 1 {
		d *= r.Multiplier
		if d >= float64(r.MaxBackoff) {
			return r.MaxBackoff
		}
	}
	return min(Duration(d), r.MaxBackoff)
}
