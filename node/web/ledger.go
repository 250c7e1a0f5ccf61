package web

import (
	"encoding/json/v2"
	"net/http"

	"github.com/belfryhq/belfry/node/api"
)

// exportLedger sends all pages of trigger.ledger as one CSV file. It reads each page as the calling user.
func (s *Server) exportLedger(w http.ResponseWriter, r *http.Request) {
	opened := s.session.Load()
	body, memory, refused := s.readRequest(w, r, opened)
	if refused != nil {
		refuse(w, refused)
		return
	}
	memory.Release() // the download does not keep the body

	var in api.TriggerLedger
	if err := json.Unmarshal(body, &in, json.RejectUnknownMembers(true)); err != nil {
		refuse(w, api.Errorf(api.Invalid, "", `the request cannot be read: write it like {"id":"Payroll","from":"2026-11-01","to":"2026-11-30"}`))
		return
	}

	ctx, caller := opened.clientOf(r)
	out := &csvResponse{w: w}
	err := caller.ExportLedger(ctx, in, out)
	switch {
	case err != nil && out.begun:
		panic(http.ErrAbortHandler) // breaks the response, so that the caller cannot take a part for the whole file
	case err != nil:
		refuse(w, api.AsError(err))
	}
}

// csvResponse sets its headers with the first write. Until then, the request can still be refused.
type csvResponse struct {
	w     http.ResponseWriter
	begun bool
}

func (c *csvResponse) Write(b []byte) (int, error) {
	if !c.begun {
		c.begun = true
		c.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		c.w.Header().Set("Cache-Control", "no-store")
	}
	return c.w.Write(b)
}
