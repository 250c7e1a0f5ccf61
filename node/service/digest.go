package service

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"reflect"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/intake"
)

// digestBytes is the length of a digest. It only tells requests of one caller apart, so it need
// not withstand an attack.
const digestBytes = 8

// digest identifies the verb and the body of a request. It ignores white space and the order of
// fields. The body is without "wait".
func digest(verb string, body []byte) string {
	text := []byte("{}")
	if len(body) > 0 && !operationOf(verb).Has(api.TraitConfidential) {
		text = fileset.Sorted(withoutTraces(verb, body)) // invalid JSON is refused later
	}
	sum := sha256.Sum256(append([]byte(verb+" "), text...))
	return base64.RawURLEncoding.EncodeToString(sum[:digestBytes])
}

// withoutTraces removes the field trace of new items, since a caller may retry a request in another span.
func withoutTraces(verb string, body []byte) []byte {
	if !bytes.Contains(body, []byte(`"trace"`)) {
		return body
	}

	switch operationOf(verb).Request {
	case reflect.TypeFor[api.ItemInput]():
		return withoutTrace(body)
	case reflect.TypeFor[api.ItemsInput]():
		in, err := command.Decode[api.ItemsInput](body)
		if err != nil {
			return body
		}

		for n, item := range in.Items {
			in.Items[n] = withoutTrace(item)
		}
		return api.JSON(in)
	}
	return body
}

func withoutTrace(item []byte) []byte {
	if body := command.ReadBody(item); body.Has("trace") {
		return body.With(nil, "trace").JSON
	}
	return item
}

// hideDigest keeps readers of events from testing guesses of the values that the request has had encrypted.
func (r *request) hideDigest(in *intake.Intake) {
	if key := in.Key(); key != nil && r.digest != "" {
		r.keyedDigest = key.Digest(r.digest)
	}
}

// checkReuse returns an error if the caller used the request's id for another request. all has the events of
// that id. Those of early releases have no digest, and count as a repetition. So do those whose digest needs a removed key.
func (r *request) checkReuse(all []pastEvent, keys *secretkey.Ring) error {
	for _, d := range all {
		if r.digest != "" && d.event.CauseDigest != "" && keys.DigestDiffers(d.event.CauseDigest, r.digest) {
			return idReused(d)
		}
	}
	return nil
}

// idReused is the error for a request id that belongs to another request.
func idReused(d pastEvent) error {
	return api.Errorf(api.Conflict, api.HeaderRequestID, "this request id was used for another request, see %s of %s: if that is not what you want, use a new id", d.event.Type(), d.event.Subject)
}
