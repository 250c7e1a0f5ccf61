package api

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// Code is a kind of error. Programs rely on codes; messages may change.
type Code string

// All codes. A new one also needs a line in codes, and its meaning in testing/internal/openapi/notes/error-codes.txt.
const (
	Invalid           Code = "invalid"
	InvalidCron       Code = "invalid_cron"
	InvalidTime       Code = "invalid_time"
	InvalidCode       Code = "invalid_code"
	UnknownUser       Code = "unknown_user"
	Unauthorized      Code = "unauthorized"
	Forbidden         Code = "forbidden"
	NotFound          Code = "not_found"
	AlreadyExists     Code = "already_exists"
	Ambiguous         Code = "ambiguous"
	Conflict          Code = "conflict"
	InUse             Code = "in_use"
	IllegalTransition Code = "illegal_transition"
	TooLarge          Code = "too_large"
	// UpgradePending: the request needs a release that some nodes of the cluster do not run yet; nothing was stored.
	UpgradePending Code = "upgrade_pending"
	// PackagesUnavailable: the dependencies of a function cannot be resolved or installed; nothing was stored.
	PackagesUnavailable Code = "packages_unavailable"
	// Resolving: an executor still resolves or installs the dependencies of a function; repeat the request; nothing was stored.
	Resolving Code = "resolving"
	// Unavailable: try again; nothing was stored.
	Unavailable Code = "unavailable"
	// Timeout: the outcome is unknown; repeat the request with the same id.
	Timeout Code = "timeout"
	// Internal is a defect of Belfry; nothing was stored.
	Internal Code = "internal"
)

// codes has the HTTP status number of each code.
var codes = []struct {
	code   Code
	status int
}{
	{Invalid, 400},
	{InvalidCron, 400},
	{InvalidTime, 400},
	{InvalidCode, 400},
	{UnknownUser, 401},
	{Unauthorized, 401},
	{Forbidden, 403},
	{NotFound, 404},
	{AlreadyExists, 409},
	{Ambiguous, 409},
	{Conflict, 409},
	{InUse, 409},
	{IllegalTransition, 409},
	{UpgradePending, 409},
	{PackagesUnavailable, 409},
	{TooLarge, 413},
	{Internal, 500},
	{Resolving, 503},
	{Unavailable, 503},
	{Timeout, 504},
}

// Codes lists all codes.
func Codes() []Code {
	all := make([]Code, len(codes))
	for n, c := range codes {
		all[n] = c.code
	}
	return all
}

// Status is the HTTP status number of a code: 500 for one that this release does not know.
func (c Code) Status() int {
	for _, known := range codes {
		if known.code == c {
			return known.status
		}
	}
	return 500
}

// Error says what is wrong, and what to do.
type Error struct {
	Code    Code   `json:"code"`    // the kind of the error, on which programs can rely
	Message string `json:"message"` // what is wrong and what to do, for people; its wording may change
	// Field is the path of the wrong field, such as retry.backoff or items.3.name; "" if the
	// error concerns no field.
	Field string `json:"field,omitzero"`
	Line  int    `json:"line,omitzero"` // the line of an error in code, from 1; absent if unknown
	File  string `json:"file,omitzero"` // the file with that line, if it is one of the function's files
	// Entity is the id of the existing record, for AlreadyExists; not sent.
	Entity string `json:"-"`
	// Owner is the node to ask instead, if the code is Unavailable because this node does not
	// decide the request; not sent to callers.
	Owner string `json:"-"`
}

// Outcome is what an error says about the changes that the request asked for.
type Outcome int

const (
	// Rejected says that nothing was stored, and the same request fails again.
	Rejected Outcome = iota
	// NotStored says that nothing was stored, and the request can be repeated.
	NotStored
	// Unknown says that it may have been stored. Repeat the request with the same id.
	Unknown
)

// Outcome follows from the code.
func (e *Error) Outcome() Outcome {
	switch e.Code {
	case Unavailable, Resolving:
		return NotStored
	case Timeout:
		return Unknown
	default:
		return Rejected
	}
}

// ErrorBody is the body of a response with an error.
type ErrorBody struct {
	Error *Error `json:"error"` // the error
}

func (e *Error) Error() string {
	if e.Field == "" || strings.Contains(e.Message, e.Field) {
		return fmt.Sprintf("%s: %s", e.Code, e.Message)
	}
	return fmt.Sprintf("%s: %s: %s", e.Code, e.Field, e.Message)
}

// An error repeats values of the request, which may be long. These limits bound its parts, in
// characters.
const (
	valueLengthMax   = 200 // each value in a message
	messageLengthMax = 1000
	fieldLengthMax   = 100
)

// Errorf makes an error. It cuts long values, so that the advice after them stays.
func Errorf(code Code, field, format string, args ...any) *Error {
	short := make([]any, len(args))
	for n, arg := range args {
		switch v := reflect.ValueOf(arg); {
		case v.Kind() == reflect.String:
			short[n] = Cut(v.String(), valueLengthMax)
		default:
			short[n] = arg
			if err, ok := arg.(error); ok && err != nil {
				short[n] = Cut(err.Error(), messageLengthMax/2)
			}
		}
	}
	return &Error{Code: code, Field: Cut(field, fieldLengthMax), Message: Cut(fmt.Sprintf(format, short...), messageLengthMax)}
}

// AfterEnd is the error for a reader of events whose position is beyond the end of the log.
func AfterEnd(after, last uint64) *Error {
	return Errorf(Invalid, "after", "the log ends at %d, before %d: it was restored from a backup, so read the records again", last, after)
}

// BeforeHistory returns the error for something that pruning has removed. The argument what begins the message: "the steps are".
func BeforeHistory(field, what string, since eventlog.Time, advice string) *Error {
	return Errorf(NotFound, field, "%s gone, as history begins at %s: %s", what, since, advice)
}

// StepsRunAgain is the advice for a run whose steps cannot be kept.
const StepsRunAgain = "a rerun with restart does all finished steps again, so first check that this does no harm"

// BeforeFirst is the error for a reader who would miss the events between its position and the beginning of history.
func BeforeFirst(after, first uint64, since eventlog.Time) *Error {
	return BeforeHistory("after", fmt.Sprintf("events after %d are", after), since, fmt.Sprintf("read the records again, or continue after %d", first-1))
}

// Short returns the error with a message of at most that many characters.
func (e *Error) Short(most int) *Error {
	short := *e
	short.Message = Cut(e.Message, most)
	return &short
}

// Cut keeps the first characters of a text, and makes it valid UTF-8, as JSON is.
func Cut(s string, most int) string {
	s = encrypted.MaskString(s)

	n := 0
	for at := range s {
		if n == most {
			s = s[:at] + "…"
			break
		}
		n++
	}
	return strings.ToValidUTF8(s, "\uFFFD")
}

// AsError returns an error as callers get it: the Error that err wraps, else an internal one. It is nil for no error.
func AsError(err error) *Error {
	if err == nil {
		return nil
	}
	if known, ok := errors.AsType[*Error](err); ok {
		return known
	}
	return Errorf(Internal, "", "%v", err)
}

// DecidedBy names the node to ask instead: see Owner.
func (e *Error) DecidedBy(node string) *Error {
	e.Owner = node
	return e
}

// OutcomeOf is what an error says about the changes that the request asked for.
func OutcomeOf(err error) Outcome { return AsError(err).Outcome() }

// Is says whether an error has a code.
func Is(err error, code Code) bool { return err != nil && AsError(err).Code == code }

// FieldOf returns the wrong field that an error names; "" if it names none.
func FieldOf(err error) string {
	if err == nil {
		return ""
	}
	return AsError(err).Field
}

// InField returns an error that names another field.
func InField(err error, field string) error {
	moved := *AsError(err)
	moved.Field = field
	return &moved
}
