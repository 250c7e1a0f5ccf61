package web_test

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
)

func TestAnExportBreaksIfALaterPageFails(t *testing.T) {
	p := start(t)
	p.reply = func(m *nats.Msg) {
		page := `{"rows":[{"note":"` + strings.Repeat("x", 20_000) + `"}],"next":"more"}` // more than the server buffers
		if bytes.Contains(m.Data, []byte("more")) {
			page = "damaged"
		}
		_ = m.Respond([]byte(page))
	}

	answer := p.request(http.MethodPost, "/api/ledger.csv", `{"id":"Payroll"}`, "Content-Type", "application/json")
	if file, err := io.ReadAll(answer.Body); err == nil {
		t.Errorf("the response %s ends as if its %d bytes were complete", answer.Status, len(file))
	}
}

func TestAnExportRefusesBadRequests(t *testing.T) {
	p := start(t)
	for _, body := range []string{`{"id":"Payroll","form":"2026-11-01"}`, `{"id":"Payroll","cursor":"more"}`, `[`} {
		if status, text := p.call("/api/ledger.csv", body); status != http.StatusBadRequest || !strings.Contains(text, `"invalid"`) {
			t.Errorf("%s gets %d %s, want invalid", body, status, text)
		}
	}
}
