package page_test

import (
	"bytes"
	"crypto/sha3"
	"encoding/base64"
	"io"
	"mime"
	"mime/multipart"
	"net"
	"net/mail"
	"net/textproto"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/wait"
)

// serveMail starts an SMTP server that keeps its first e-mail.
func serveMail(t *testing.T) (url string, first *atomic.Pointer[[]byte]) {
	t.Helper()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	t.Cleanup(func() { _ = listener.Close() })
	first = new(atomic.Pointer[[]byte])

	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			c := textproto.NewConn(conn)
			_ = c.PrintfLine("220 ready")
			for line, err := c.ReadLine(); err == nil; line, err = c.ReadLine() {
				if strings.EqualFold(line, "data") {
					_ = c.PrintfLine("354 continue")
					text, _ := c.ReadDotBytes() // the test compares it
					first.CompareAndSwap(nil, &text)
				}
				_ = c.PrintfLine("250 ok")
			}
			_ = c.Close()
		}
	}()
	return "smtp://" + listener.Addr().String(), first
}

func attachmentOf(t *testing.T, message *mail.Message, name string) []byte {
	t.Helper()
	_, parameters, err := mime.ParseMediaType(message.Header.Get("Content-Type"))
	if err != nil {
		t.Fatal(err)
	}

	parts := multipart.NewReader(message.Body, parameters["boundary"])
	for {
		part := must(parts.NextPart())(t)
		if part.FileName() == name {
			return must(io.ReadAll(base64.NewDecoder(base64.StdEncoding, part)))(t)
		}
	}
}

// A reader follows the recipe of notifications.md, with a larger report and an earlier time.
func TestAScheduledReportArrivesByteForByte(t *testing.T) {
	server, received := serveMail(t)
	p, _ := startNode(t)
	recipe := examples.InLanguage(examples.Page(t, "notifications.md"), "python")[0]
	code := "import hashlib\n" + strings.Replace(recipe, "content = ", `content = hashlib.shake_128(b"sales").digest(6_000_000)  # `, 1)

	u := visit(t, p, "/functions")
	u.click("New function")
	u.click("E-mail to a customer")
	u.click("Create")
	u.setSecret("Set SMTP_URL", server)
	u.setSecret("Set MAIL_FROM", "reports@example.com")
	u.find("field", "cc (optional)")
	if u.shows("field", "to (optional)") {
		t.Error("the form says that the address is optional")
	}
	u.screenshots("template")

	u.beginNew("Functions", "New function", "report")
	u.fill("Code", code)
	u.click("Create")
	u.click("Schedule it")
	u.sees("Next 5 runs")
	u.fill("Name", "Monday report")
	u.fill("When, as cron", "*/3 * * * * *")
	u.fill("to", "ann@example.com")
	u.click("Create")
	u.hears("Monday report is scheduled")

	wait.Until(t, "the report has arrived", func() bool { return received.Load() != nil })
	message := must(mail.ReadMessage(bytes.NewReader(*received.Load())))(t)
	if to := message.Header.Get("To"); to != "ann@example.com" {
		t.Errorf("the report went to %q", to)
	}
	if got := attachmentOf(t, message, "sales.csv"); !bytes.Equal(got, sha3.SumSHAKE128([]byte("sales"), 6_000_000)) {
		t.Errorf("the attachment has %d bytes, which differ from the report", len(got))
	}
}
