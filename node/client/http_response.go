package client

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

var errNotJSON = errors.New("the response is not complete JSON")

// readResponse returns the result or the error in a response. Frames of data go to data.
func (s *httpServer) readResponse(q outgoing, response *http.Response, data io.Writer) (jsontext.Value, error) {
	if strings.HasPrefix(response.Header.Get("Content-Type"), protocol.ContentType) {
		return s.readFrames(q, response.Body, data)
	}

	body, err := readBody(response)
	switch {
	case response.StatusCode != http.StatusOK:
		return nil, s.responseError(q, response, body)
	case err != nil:
		return nil, s.interrupted(q, err)
	case !body.IsValid(lenient()): // nginx passes a truncated body on as if it were complete
		return nil, s.interrupted(q, errNotJSON)
	}
	return body, nil
}

func readBody(response *http.Response) (jsontext.Value, error) {
	return io.ReadAll(io.LimitReader(response.Body, protocol.PayloadBytesMax))
}

func (s *httpServer) readFrames(q outgoing, body io.Reader, data io.Writer) (jsontext.Value, error) {
	for {
		frame, err := protocol.ReadFrame(body)
		if err != nil {
			return nil, s.interrupted(q, err)
		}

		switch frame.Kind {
		case protocol.Data:
			if _, err := data.Write(frame.Payload); err != nil {
				return nil, err
			}
		case protocol.Result:
			return frame.Payload, nil
		case protocol.Failure:
			if refused := errorIn(frame.Payload); refused != nil {
				return nil, refused
			}
			return nil, s.interrupted(q, errNotJSON)
		}
	}
}

// interrupted is the error for a request that may have been sent, and got no complete response.
func (s *httpServer) interrupted(q outgoing, err error) *api.Error {
	return q.unknownOutcome(fmt.Sprintf("the request to %s was interrupted (%v)", s.url, err))
}

// responseError is the error for a response without a result. It may come from Belfry, a proxy, or another server.
func (s *httpServer) responseError(q outgoing, response *http.Response, body []byte) *api.Error {
	status := response.StatusCode
	transient := status >= http.StatusInternalServerError || status == http.StatusRequestTimeout || status == http.StatusTooManyRequests

	// The errors of some gateways look like Belfry's. Their codes must not turn an unknown outcome into a rejection.
	refused := errorIn(body)
	if refused != nil && (!transient || slices.Contains(api.Codes(), refused.Code)) {
		return refused
	}

	seen := s.url + " responds with " + statusText(response)
	switch {
	case q.id != "" && (transient || status < http.StatusMultipleChoices): // a proxy also sends 502 if the node dies after the write
		return q.unknownOutcome(seen)
	case transient:
		return api.Errorf(api.Unavailable, "", "%s: try again, and check that Belfry runs behind that proxy", seen)
	}
	return q.undelivered(foreignRefusal(seen, response, body))
}

// foreignRefusal explains a response that does not come from Belfry.
func foreignRefusal(seen string, response *http.Response, body []byte) *api.Error {
	if target, err := response.Location(); err == nil {
		base, _, _ := strings.Cut(target.EscapedPath(), "/api/")
		return api.Errorf(api.Invalid, "", "%s, and the client follows no redirect: if Belfry is at %s://%s%s, give that address", seen, target.Scheme, target.Host, base)
	}

	switch status := response.StatusCode; {
	case status == http.StatusRequestEntityTooLarge:
		return api.Errorf(api.TooLarge, "", "%s: let the proxy accept 1 MiB (client_max_body_size in nginx), or send less at once", seen)
	case status == http.StatusUnauthorized, status == http.StatusForbidden, status == http.StatusProxyAuthRequired:
		return api.Errorf(api.Forbidden, "", "%s, which comes from a proxy: let it pass on requests below /api/ with their header Authorization", seen)
	case status == http.StatusBadRequest && bytes.Contains(body, []byte("HTTPS")):
		return api.Errorf(api.Invalid, "", "%s, since that port needs TLS: write https://", seen)
	}
	return api.Errorf(api.Invalid, "", "%s, but not as Belfry does: check the address and its path", seen)
}

// undelivered is for an attempt that was refused before it reached Belfry. That says nothing about an earlier attempt.
func (q outgoing) undelivered(refused *api.Error) *api.Error {
	if q.mayBeStored {
		return q.unknownOutcome("an earlier attempt was not answered")
	}
	return refused
}

// statusText leaves out the server's own words, which may have control characters.
func statusText(response *http.Response) string {
	return strings.TrimSpace(fmt.Sprintf("%d %s", response.StatusCode, http.StatusText(response.StatusCode)))
}
