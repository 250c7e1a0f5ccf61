package jetstream

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
	js "github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
)

// wrongLast is the server's code if the stream's last message is not the expected one.
const wrongLast = 10071

// puback is the server's answer to an append.
type puback struct {
	Stream    string    `json:"stream"`
	Seq       uint64    `json:"seq"`
	Duplicate bool      `json:"duplicate"`
	Error     *apiError `json:"error"`
}

// apiError is an error of the server.
type apiError struct {
	Code        int    `json:"code"`
	ErrCode     int    `json:"err_code"`
	Description string `json:"description"`
}

func (e *apiError) Error() string {
	return fmt.Sprintf("%s (NATS error %d)", e.Description, e.ErrCode)
}

// hasCode says whether err is an error of the server with a code.
func hasCode(err error, code int) bool {
	refused, ok := errors.AsType[*apiError](err)
	return ok && refused.ErrCode == code
}

// answer is what all answers of the server's API have.
type answer struct {
	Refusal *apiError `json:"error"`
}

func (a *answer) refusal() error {
	if a.Refusal == nil {
		return nil
	}
	return a.Refusal
}

// refusable is a struct that embeds answer.
type refusable interface{ refusal() error }

// Append implements eventlog.Log. It takes at most Config.AppendTimeout and, if it is rejected, Config.ReadTimeout.
func (l *Log) Append(ctx context.Context, node string, after uint64, id string, body []byte) error {
	try, cancel := context.WithTimeout(ctx, l.cfg.AppendTimeout)
	defer cancel()
	try, end := l.elections.term(try) // a new leader never answers what the last one was asked
	defer end()
	reply, err := l.nc.RequestMsgWithContext(try, &nats.Msg{
		Subject: l.subjects + node,
		Header:  l.header(after, id),
		Data:    body,
	})
	if err != nil {
		return unknown(err)
	}
	var ack puback
	if err := json.Unmarshal(reply.Data, &ack); err != nil {
		return unknown(fmt.Errorf("not an acknowledgement: %w", err))
	}
	switch {
	case ack.Error != nil && ack.Error.ErrCode == wrongLast,
		// The server may remember the id for hours, for example if the clock of the last leader was ahead.
		ack.Duplicate:
		return l.explainRejection(ctx, after)
	case ack.Error != nil:
		// This includes "duplicate message id is in process", which the stream's leader sends until it has stored the message.
		return unknown(ack.Error)
	case ack.Stream != l.stream || ack.Seq != after+1:
		return unknown(fmt.Errorf("acknowledged by stream %q at sequence %d", ack.Stream, ack.Seq))
	}
	return nil
}

// header is that of a commit.
func (l *Log) header(after uint64, id string) nats.Header {
	return nats.Header{
		js.MsgIDHeader:           {id},
		"Content-Type":           {eventlog.ContentType},
		js.ExpectedStreamHeader:  {l.stream},
		js.ExpectedLastSeqHeader: {strconv.FormatUint(after, 10)},
	}
}

// explainRejection says why the server rejected an append. It rejects alike if another message follows the expected one, and
// if it has lost the expected one. Only the first is ErrOccupied, so this looks for the message.
func (l *Log) explainRejection(ctx context.Context, after uint64) error {
	_, err := l.Get(ctx, after+1)
	switch {
	case err == nil:
		return eventlog.ErrOccupied
	case errors.Is(err, eventlog.ErrNotFound):
		return unknown(errors.New("the server refuses the place of this commit, although no message has it: its leader is new, or it has lost messages"))
	}
	return unknown(err)
}

// unknown makes an error that is ErrUnknown and its cause.
func unknown(cause error) error { return fmt.Errorf("%w: %w", eventlog.ErrUnknown, cause) }
