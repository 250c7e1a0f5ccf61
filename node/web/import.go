package web

import (
	"encoding/json/v2"
	"net/http"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// importBytesMax has room for the largest file in base64, and for the choices.
const importBytesMax = sheet.PreviewBytesMax*4/3 + api.RequestBytesMax

// previewImport turns a sheet into items, which the web UI shows and then sends to item.create_many. It is no operation
// of the API, because a sheet may be larger than a message.
func (s *Server) previewImport(w http.ResponseWriter, r *http.Request) {
	response, err := s.importPreview(w, r)
	if err != nil {
		refuse(w, api.AsError(err))
		return
	}

	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(response) // the reader went away
}

func (s *Server) importPreview(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	opened := s.session.Load()
	if opened == nil {
		return nil, s.notOpen()
	}

	body, memory, err := s.readBody(w, r, importBytesMax+1, budget.Wait)
	if err != nil {
		return nil, err
	}
	defer memory.Release()

	if len(body) > importBytesMax {
		return nil, sheet.ErrTooLarge()
	}

	select {
	case s.previewing <- struct{}{}:
		defer func() { <-s.previewing }()
	case <-r.Context().Done():
		return nil, budget.Exhausted()
	}

	var in sheet.Import
	if err := json.Unmarshal(body, &in, json.RejectUnknownMembers(true)); err != nil || !isJSON(r) {
		return nil, api.Errorf(api.Invalid, "", "the request cannot be read: send JSON with the sheet in file, as base64")
	}

	ctx, caller := opened.clientOf(r)
	return in.Preview(ctx, time.Now(), caller)
}
