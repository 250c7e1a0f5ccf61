package template_test

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/port"
)

// serveNATS starts a server with a micro service, and returns its host and port. A request on error.CODE gets that error.
func serveNATS(t *testing.T, options server.Options, login ...nats.Option) (address string) {
	t.Helper()
	s := natstest.Start(t, options)
	nc := natstest.Connect(t, s, login...)

	handle := func(r micro.Request) {
		header := http.Header{}
		for name, values := range r.Headers() {
			header.Set(name, values[0])
		}
		checkRequest(t, header, r.Data())

		switch kind, detail, _ := strings.Cut(strings.TrimPrefix(r.Subject(), "jobs."), "."); kind {
		case "error":
			_ = r.Error(detail, "Größe fehlt", []byte("more"))
		case "status": // as nats.js writes it. The Go client cannot.
			respondWithStatus(t, s.Addr().String(), r.Reply(), detail)
		case "empty":
			_ = r.Respond(nil)
		default:
			_ = r.Respond([]byte(`{"invoice": 8}`), micro.WithHeaders(micro.Headers{"Served-By": {"test"}}))
		}
	}
	endpoint := &micro.EndpointConfig{Subject: "jobs.>", Handler: micro.HandlerFunc(handle)}
	if _, err := micro.AddService(nc, micro.Config{Name: "invoices", Version: "1.0.0", Endpoint: endpoint}); err != nil {
		t.Fatal(err)
	}
	if err := nc.Flush(); err != nil {
		t.Fatal(err)
	}
	return s.Addr().String()
}

func respondWithStatus(t *testing.T, address, inbox, status string) {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Error(err)
		return
	}
	t.Cleanup(func() { _ = conn.Close() })

	head := "NATS/1.0 " + status + " Oops\r\n\r\n"
	_, _ = fmt.Fprintf(conn, "CONNECT {\"headers\":true}\r\nHPUB %s %d %[2]d\r\n%s\r\n", inbox, len(head), head)
}

func TestTheResponseOfANATSServiceDecidesHowItsRunContinues(t *testing.T) {
	t.Parallel()
	address := serveNATS(t, server.Options{})
	url := "nats://" + address
	const noAddress = "_URL is not one address such as nats://host:4222/subject"

	checkJobs(t, "nats", map[string]string{}, []jobCase{
		{what: "a result", url: url + "/jobs.invoice", sequel: ends, message: invoiced},
		{what: "no result", url: url + "/jobs.empty", sequel: ends, message: "^null$"},
		{what: "400", url: url + "/jobs.error.400", sequel: fails, message: "answered 400: Größe fehlt more"},
		{what: "429", url: url + "/jobs.error.429", sequel: snoozes, message: "answered 429"},
		{what: "500", url: url + "/jobs.error.500", sequel: retries, message: "answered 500"},
		{what: "an error with a code that is no status", url: url + "/jobs.error.200", sequel: fails, message: "200 Größe fehlt"},
		{what: "a status in the first line", url: url + "/jobs.status.500", sequel: retries, message: "answered 500: Oops"},
		{what: "no responder", url: url + "/other", sequel: retries, message: "^no service listens on the subject"},
		{what: "no server", url: "nats://" + port.Free(t, 1)[0] + "/jobs.invoice", sequel: retries, message: "^cannot reach"},
		{what: "no subject", url: url, sequel: fails, message: noAddress},
		{what: "a wildcard", url: url + "/jobs.*", sequel: fails, message: noAddress},
		{what: "two servers", url: url + "," + url + "/jobs.invoice", sequel: fails, message: noAddress},
		{what: "no TLS", url: "tls://" + address + "/jobs.invoice", sequel: fails, message: "offers no TLS"},
	})
}

func TestANATSServerWithLoginsAndTLS(t *testing.T) {
	t.Parallel()
	https, authority := serveTLS(t, nil) // for its certificate
	only := func(subject string) *server.SubjectPermission {
		return &server.SubjectPermission{Allow: []string{subject}}
	}
	const password = secretPart + "@/"

	users := serveNATS(t, server.Options{
		TLSConfig: &tls.Config{Certificates: https.TLS.Certificates}, TLSTimeout: 60, AuthTimeout: 60,
		Users: []*server.User{
			{Username: "service", Password: password},
			{Username: "belfry", Password: password, Permissions: &server.Permissions{Publish: only("jobs.invoice"), Subscribe: only("_INBOX.>")}},
			{Username: "writer", Password: password, Permissions: &server.Permissions{Subscribe: only("other")}},
		},
	}, nats.UserInfo("service", password))
	token := serveNATS(t, server.Options{Authorization: secretPart, AuthTimeout: 60}, nats.Token(secretPart))
	small := serveNATS(t, server.Options{MaxPayload: 100})
	mutual := natstest.Start(t, server.Options{TLSConfig: &tls.Config{Certificates: https.TLS.Certificates, ClientAuth: tls.RequireAndVerifyClientCert}})

	login := ":" + secretPart + "%40%2F@" + users
	checkJobs(t, "nats", map[string]string{"SSL_CERT_FILE": authority}, []jobCase{
		{what: "a password over TLS", url: "tls://belfry" + login + "/jobs.invoice", sequel: ends, message: invoiced},
		{what: "the server asks for TLS", url: "nats://belfry" + login + "/jobs.invoice", sequel: ends, message: invoiced},
		{what: "a token", url: "nats://" + secretPart + "@" + token + "/jobs.invoice", sequel: ends, message: invoiced},
		{what: "a wrong login", url: "tls://bob" + login + "/jobs.invoice", sequel: fails, message: "Authorization Violation.*NKeys and credentials are not supported"},
		{what: "a forbidden subject", url: "tls://belfry" + login + "/jobs.empty", sequel: fails, message: "Permissions Violation for Publish"},
		{what: "a forbidden inbox", url: "tls://writer" + login + "/jobs.invoice", sequel: fails, message: "Permissions Violation for Subscription"},
		{what: "too much data", url: "nats://" + small + "/jobs.invoice", sequel: fails, message: "raise the server's max_payload"},
		{what: "a client certificate", url: "tls://" + mutual.Addr().String() + "/jobs.invoice", sequel: fails, message: "client certificate, which is not supported"},
	})
}
