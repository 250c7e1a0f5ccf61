package webhook

import (
	"net/http"

	"github.com/belfryhq/belfry/node/api"
)

// PlainText is the content type of an echoed challenge. With another type, a browser could run the challenge as a page of Belfry.
const PlainText = "text/plain; charset=utf-8"

// Accepted is the leader's response to the node that took a delivery.
type Accepted struct {
	api.HookAnswer
	Challenge string `json:"challenge,omitzero"`
	Vendor    string `json:"vendor,omitzero"`
}

// Response returns what the vendor gets with the status 200. header is that of its request.
func (a Accepted) Response(header http.Header) (contentType, body string) {
	switch {
	case a.Challenge != "":
		return PlainText, a.Challenge
	case a.Vendor == twilio, header.Get("X-Twilio-Signature") != "": // Twilio reads the body as TwiML
		return "text/xml; charset=utf-8", `<?xml version="1.0" encoding="UTF-8"?><Response/>`
	case a.Vendor == slack: // Slack shows a body to the user of a slash command
		return PlainText, ""
	}
	return "application/json", string(api.JSON(a.HookAnswer))
}
