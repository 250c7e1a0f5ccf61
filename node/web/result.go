package web

import (
	"encoding/json/v2"
	"net/http"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/csvexport"
)

// exportResult sends the result of a run as CSV. It reads the run as the calling user.
func (s *Server) exportResult(w http.ResponseWriter, r *http.Request) {
	opened := s.session.Load()
	body, memory, refused := s.readRequest(w, r, opened)
	if refused != nil {
		refuse(w, refused)
		return
	}
	memory.Release() // the download does not keep the body

	var in struct {
		ID string `json:"id"`
	}
	if err := json.Unmarshal(body, &in, json.RejectUnknownMembers(true)); err != nil || in.ID == "" {
		refuse(w, api.Errorf(api.Invalid, "", `the request cannot be read: write it like {"id":"run_…"}`))
		return
	}

	ctx, caller := opened.clientOf(r)
	run, err := caller.GetRun(ctx, in.ID)
	if slices.Contains(run.Hidden, "result") {
		err = api.Errorf(api.Forbidden, "", "your role does not show results: ask a superuser for another role")
	}
	if err != nil {
		refuse(w, api.AsError(err))
		return
	}

	out := &csvResponse{w: w}
	if err := csvexport.WriteResult(out, run.Result); err != nil && !out.begun { // later, the reader went away
		refuse(w, api.AsError(err))
	}
}
