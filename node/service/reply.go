package service

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
)

// replyBytesMax leaves room for the headers of a reply.
const replyBytesMax = api.RequestBytesMax - 4096

// newReply makes the reply to a request.
func newReply(logger *slog.Logger, subject, reply string, answer any, err error) *nats.Msg {
	m := nats.NewMsg(reply)
	if err == nil {
		var failure error
		if m.Data, failure = encode(answer); failure != nil {
			err = encodeError(failure)
			logger.Error("an answer cannot be written", "subject", subject, "error", failure)
		}
	}
	if len(m.Data) > replyBytesMax {
		err = api.Errorf(api.TooLarge, "", "the request was carried out, but its response of %d bytes is too long for NATS: read it in parts", len(m.Data))
	}
	if refusal := api.AsError(err); refusal != nil {
		m.Header.Set(api.HeaderError, refusal.Message)
		m.Header.Set(api.HeaderErrorCode, fmt.Sprint(refusal.Code.Status()))
		m.Data, _ = json.Marshal(api.ErrorBody{Error: refusal}) // strings only
	}
	return m
}

func encodeError(err error) error {
	return api.Errorf(api.Internal, "", "the response cannot be written: %v", err)
}

// encode writes an answer as JSON. It passes on what this node or the leader has written already. All responses pass here,
// so it masks their references.
func encode(answer any) (body []byte, err error) {
	if written, ok := answer.(jsontext.Value); ok {
		return encrypted.Mask(written), nil
	}
	defer func() {
		if cause := recover(); cause != nil {
			body, err = nil, fmt.Errorf("panic: %v", cause)
		}
	}()

	f, isFunction := answer.(*api.Function)
	if f != nil && len(f.Files) > 0 {
		return encodeFunction(*f)
	}

	body, err = json.Marshal(answer, json.Deterministic(true))
	if !isFunction { // in code, a reference is only text
		body = encrypted.Mask(body)
	}
	return body, err
}

func encodeFunction(f api.Function) ([]byte, error) {
	files := fileset.Of(f.Files)
	f.Files = map[string]string{} // becomes fileset.Placeholder

	body, err := json.Marshal(&f, json.Deterministic(true))
	return files.Paste(body), err
}
