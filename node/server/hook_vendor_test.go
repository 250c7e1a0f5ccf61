package server

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// Each vendor gets the response that it expects, and only events reach the rules.
func TestVendorsGetTheirResponses(t *testing.T) {
	n, err := New(Config{DataDir: t.TempDir(), NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Stop(context.Background()) }()
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}

	ask := func(verb, body string) (fields map[string]any) {
		if answer, _, err := n.service.Ask(t.Context(), verb, api.Admin, "", []byte(body)); err != nil || json.Unmarshal(answer, &fields) != nil {
			t.Fatal(verb, err)
		}
		return fields
	}
	ask("automation.create", `{"name":"waits","steps":[{"name":"a","wait":{"for":"1d"}}]}`)
	ask("rule.create", `{"name":"all","subject":">","automation":"waits","after":"1d"}`)

	const plain, twiML = "200 text/plain ", `200 text/xml <?xml version="1.0" encoding="UTF-8"?><Response/>`
	const matched = `200 application/json {"matched":true`
	for name, c := range map[string]struct {
		vendor, method, suffix, header, body string
		want                                 string // only the status of an error
		items                                float64
	}{
		"Slack's handshake":         {body: `{"type":"url_verification","challenge":"abc"}`, want: plain + "abc"},
		"Slack's certificate check": {body: "ssl_check=1&token=x", want: plain},
		"Graph's handshake":         {suffix: "?validationToken=%3Chtml%3E+a", want: plain + "<html> a"},
		"Meta's handshake":          {method: "GET", suffix: "?hub.mode=subscribe&hub.challenge=12&hub.verify_token=x", want: plain + "12"},
		"a handshake at a bad URL":  {suffix: "A?validationToken=a", want: "404"},
		"GET":                       {method: "GET", want: plain + "this webhook takes deliveries by POST\n"},
		"HEAD":                      {method: "HEAD", want: plain},
		"an event by GET":           {method: "GET", suffix: "?Body=hello", want: "405"},
		"an event with a token":     {suffix: "?validationToken=a", body: `{"challenge":"url_verification"}`, want: matched + "}", items: 1},
		"Twilio by its header":      {header: "X-Twilio-Signature", body: "Body=hello", want: twiML, items: 1},
		"Twilio":                    {vendor: "twilio", body: "Body=hello", want: twiML, items: 1},
		"a slash command":           {vendor: "slack", body: "command=%2Fdeploy&trigger_id=1", want: plain, items: 1},
		"Svix":                      {vendor: "svix", header: "Svix-Id", body: `{"type":"a"}`, want: matched + "}", items: 1},
		"Meta":                      {vendor: "meta", body: `{"object":"page","entry":[{"id":"1"},{"id":"1"}]}`, want: matched + `,"elements":2}`, items: 2},
		"Graph":                     {vendor: "msgraph", body: `{"value":[{"changeType":"created"},{"lifecycleEvent":"missed"}]}`, want: matched + `,"elements":2}`, items: 2},
		"SendGrid":                  {vendor: "sendgrid", body: strings.Repeat(" ", 768<<10) + `[{"event":"open"}]`, want: matched + `,"elements":1}`, items: 1},
	} {
		url := ask("hook.create", `{"name":"`+name+`","subject":"a","signature":"","vendor":"`+c.vendor+`"}`)["url"].(string)
		before := ask("item.count", "{}")["count"].(float64)

		r, _ := http.NewRequestWithContext(t.Context(), cmp.Or(c.method, "POST"), url+c.suffix, strings.NewReader(c.body))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if c.header != "" {
			r.Header.Set(c.header, "1")
		}
		reply, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(reply.Body)
		_ = reply.Body.Close()

		got := strconv.Itoa(reply.StatusCode)
		if reply.StatusCode == http.StatusOK && reply.Header.Get("X-Content-Type-Options") == "nosniff" {
			got += " " + strings.TrimSuffix(reply.Header.Get("Content-Type"), "; charset=utf-8") + " " + string(body)
		}
		if items := ask("item.count", "{}")["count"].(float64) - before; got != c.want || items != c.items {
			t.Errorf("%s: got %q and %v items, want %q and %v", name, got, items, c.want, c.items)
		}
	}

	if failures := string(api.JSON(ask("run.failures", "{}"))); !strings.Contains(failures, "an event by GET") {
		t.Errorf("the refused GET needs no attention: %s", failures)
	}
}
