package webhook

import (
	"bytes"
	"encoding/json/v2"
	"net/http"
	"net/url"
)

// Probe returns the text that answers an unsigned request without an event. Such a request only tests the URL.
//
// A request that may carry an event is never a probe, as the event would be lost after a 200.
func Probe(method string, query url.Values, body []byte) (text string, isProbe bool) {
	body = bytes.TrimSpace(body)

	switch {
	case len(body) > 0 && string(body) != "{}":
		return "", isCertificateCheck(body)
	case query.Has("validationToken"): // Microsoft Graph
		return query.Get("validationToken"), true
	case method == http.MethodGet && query.Has("hub.challenge"): // Meta
		return query.Get("hub.challenge"), true
	case method == http.MethodHead, method == http.MethodGet && len(query) == 0:
		return "this webhook takes deliveries by POST\n", true
	}
	return "", false
}

// isCertificateCheck recognises the form with which Slack tests the URL of a slash command.
func isCertificateCheck(body []byte) bool {
	if !bytes.Contains(body, []byte("ssl_check=1")) {
		return false
	}

	form, err := url.ParseQuery(string(body))
	form.Del("token")
	return err == nil && len(form) == 1 && form.Has("ssl_check")
}

// Challenge returns the challenge of Slack's handshake, or "" for another body. Slack signs it like a delivery.
func Challenge(body []byte) string {
	const kind = "url_verification"
	var handshake struct {
		Type      string `json:"type"`
		Challenge string `json:"challenge"`
	}
	if !bytes.Contains(body, []byte(kind)) || json.Unmarshal(body, &handshake) != nil || handshake.Type != kind {
		return ""
	}
	return handshake.Challenge
}
