package template_test

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

// The path of a webhook is its secret.
const (
	secretPart = "s3cr3tT0ken"
	secretPath = "/services/" + secretPart + "%2Fmore?sig=" + secretPart
)

// These say how a run continues after an attempt.
const (
	ends    = "it is sent"
	fails   = "the run fails"
	retries = "a retry"
	snoozes = "a snooze"
)

func sequelOf(o wire.Outcome) (sequel, message string) {
	switch {
	case o.Kind != wire.Failed:
		return ends, string(o.Result)
	case o.Final:
		return fails, o.Error.Message
	case o.Snooze == wire.SnoozeGroup:
		return snoozes, o.Error.Message
	}
	return retries, o.Error.Message
}

// serveRaw starts a server that writes the response as it is, and hangs up. With "hang", it waits until the client gives up.
func serveRaw(t *testing.T, response *atomic.Value) (url string) {
	t.Helper()
	return serve(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()

		if text := response.Load().(string); text == "hang" {
			_, _ = io.Copy(io.Discard, conn)
		} else {
			_, _ = io.WriteString(conn, strings.NewReplacer("URI", r.RequestURI, "PATH", r.URL.Path).Replace(text))
		}
	})
}

func TestAChatServerRefusesFailsOrHangs(t *testing.T) {
	t.Parallel()
	const ok = "HTTP/1.1 200 OK\r\n\r\n"
	var response atomic.Value
	url := serveRaw(t, &response) + secretPath

	for name, variable := range map[string]string{"slack": "SLACK_WEBHOOK_URL", "teams": "TEAMS_WEBHOOK_URL", "pagerduty": "PAGERDUTY_URL", "webhook": "WEBHOOK_URL"} {
		usual := install(t, name, python.Config{Env: map[string]string{variable: url, "PAGERDUTY_ROUTING_KEY": "routing key"}})

		for _, c := range []struct{ response, sequel, message string }{
			{ok + "ok", ends, ""},
			{"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz", ends, ""},
			{ok + `{"ok":false,"error":"not_authed"}`, fails, "200 OK: .*not_authed"},
			{ok + "<!DOCTYPE html><title>Log in</title>", fails, "Log in.*check the address"},
			{ok + "Microsoft Teams endpoint returned HTTP error 429", snoozes, "error 429"},
			{"HTTP/1.1 103 Early Hints\r\n\r\n", fails, "answered 103"},
			{"HTTP/1.1 404 No URI\r\n\r\nCannot POST PATH", fails, `answered 404 No /\S+: Cannot POST /`},
			{"HTTP/1.1 500 Oops\r\n\r\nURI", retries, "answered 500"},
			{"POST URI HTTP/1.1\r\n", retries, "gave no response .*may have arrived"},
			{"", retries, "gave no response .*may have arrived"},
			{"hang", retries, "gave no response within .* seconds, so the message may have arrived|cannot reach .*timed out"}, // the latter on a busy machine
		} {
			f := usual
			if c.response == "hang" {
				f = f.withShort(t, "TIMEOUT")
			}
			if name == "webhook" && strings.HasPrefix(c.response, ok) { // its receiver may respond with any text
				c.sequel = ends
				c.message = ""
			}

			response.Store(c.response)
			sequel, message := sequelOf(f.attempt(t, 1))
			if sequel != c.sequel || !regexp.MustCompile(c.message).MatchString(message) || strings.Contains(message, secretPart) {
				t.Errorf("%s after %q: %s with %q, want %s with %q and no secret", name, c.response, sequel, message, c.sequel, c.message)
			}
		}
	}
}

func TestAWrongAddressIsNotQuoted(t *testing.T) {
	t.Parallel()
	url := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a wrong address got a message") })

	for _, address := range []string{url + secretPart, url + secretPath + "\u200b", url + secretPath + "\x01x"} {
		f := install(t, "slack", python.Config{Env: map[string]string{"SLACK_WEBHOOK_URL": address}})
		if sequel, message := sequelOf(f.attempt(t, 1)); sequel != fails || !strings.HasPrefix(message, "SLACK_WEBHOOK_URL is not an address") {
			t.Errorf("%q: %s with %q", address, sequel, message)
		}
	}
}

func TestAMailServerRefusesFailsOrHangs(t *testing.T) {
	t.Parallel()
	type faults = map[string][]string
	const test = `{"to": "ann@example.com", "text": "Hi", "belfry_test": true}`
	const unknown = "^the mail server has not confirmed the mail, so it may have been sent .*: check the server's log"

	for _, c := range []mailCase{
		{what: "it refuses the connection", faults: faults{"greeting": {"554 go away"}}, want: "answered 554 go away$"},
		{what: "it refuses the mail", faults: faults{"receipt": {"554 spam"}}, want: "answered 554 spam$"},
		{what: "it repeats the login", login: "ann:s3cr3t@", faults: faults{"auth": {"535 no %s s3cr3t"}}, want: `answered 535 no AUTH PLAIN \*\*\* \*\*\*$`},
		{what: "it knows no usual login", login: "ann:s3cr3t@", auth: "XOAUTH2", data: test, want: "lacks what this mail needs"},
		{
			what: "it fails at each point once", want: `^"sent to ann`, mailed: "ann",
			faults: faults{"greeting": {"421 busy", "close"}, "mail": {"451 later"}, "rcpt": {"close"}, "data": {"close"}, "receipt": {"451 later"}},
		},
		{what: "it never greets", data: test, faults: faults{"greeting": {"hang"}}, shortens: "TIMEOUT", want: "timed out"},
		{what: "it hangs up after the mail", faults: faults{"receipt": {"close"}}, want: unknown, mailed: "ann"},
		{what: "it hangs after the mail", faults: faults{"receipt": {"hang"}}, shortens: "UPLOAD_TIMEOUT", want: unknown, mailed: "ann"},
	} {
		c.check(t, "email-to")
	}

	mailCase{what: "an alert must arrive", faults: faults{"receipt": {"close"}}, want: `^"sent to`, mailed: "ann+bob ann+bob"}.check(t, "email")
}
