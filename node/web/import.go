package web

import (
	"context"
	"encoding/json/v2"
	"errors"
	"net/http"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/node/web/reconcile"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// importBytesMax has room for the largest file in base64, and for the choices.
const importBytesMax = sheet.PreviewBytesMax*4/3 + api.RequestBytesMax

// importRequest is a sheet with all choices. It is no operation of the API, because a sheet may be larger than a message.
type importRequest struct {
	sheet.Import
	reconcile.Choices
}

// plannedImport is an importRequest that is read and compared.
type plannedImport struct {
	in     importRequest
	file   *sheet.File // set after some errors too
	plan   *reconcile.Plan
	caller *client.Client
}

// previewImport shows what storeImport would do.
func (s *Server) previewImport(w http.ResponseWriter, r *http.Request) {
	_, p, err := s.planImport(w, r)
	if err != nil && (p.file == nil || len(p.file.Columns) == 0 || !api.Is(err, api.Invalid)) {
		refuse(w, api.AsError(err))
		return
	}

	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.MarshalWrite(w, previewOf(p, err)) // the reader went away
}

// storeImport compares the sheet again, since items may have run since the preview. It responds with a line of
// importProgress for each part, and stops when the browser leaves.
func (s *Server) storeImport(w http.ResponseWriter, r *http.Request) {
	ctx, p, err := s.planImport(w, r)
	if err == nil && p.plan.Question != nil && p.in.NewRows == "" {
		err = api.Errorf(api.Conflict, "new_rows", "the stored items have changed since the preview, and nothing was imported: check the preview again")
	}
	if err != nil {
		refuse(w, api.AsError(err))
		return
	}

	w.Header().Set("Content-Type", "application/x-ndjson")
	w.Header().Set("Cache-Control", "no-store")

	progress := importProgress{Left: len(p.plan.Rows)}
	send := func() error {
		_, err := w.Write(append(api.JSON(progress), '\n'))
		return errors.Join(err, http.NewResponseController(w).Flush())
	}

	tally, err := p.plan.Store(ctx, p.caller, func(results []reconcile.Result, tally reconcile.Tally) error {
		progress.add(results, tally)
		return send()
	})

	progress = importProgress{Tally: tally, Left: progress.Left, Ended: true, Error: api.AsError(err)}
	_ = send() // the reader went away
}

func (s *Server) planImport(w http.ResponseWriter, r *http.Request) (ctx context.Context, p plannedImport, err error) {
	opened := s.session.Load()
	if opened == nil {
		return nil, p, s.notOpen()
	}

	body, memory, err := s.readBody(w, r, importBytesMax+1, budget.Wait)
	if err != nil {
		return nil, p, err
	}
	defer memory.Release()

	if len(body) > importBytesMax {
		return nil, p, sheet.ErrTooLarge()
	}

	select {
	case s.previewing <- struct{}{}:
		defer func() { <-s.previewing }()
	case <-r.Context().Done():
		return nil, p, budget.Exhausted()
	}

	if err := json.Unmarshal(body, &p.in, json.RejectUnknownMembers(true)); err != nil || !isJSON(r) {
		return nil, p, api.Errorf(api.Invalid, "", "the request cannot be read: send JSON with the sheet in file, as base64")
	}

	ctx, p.caller = opened.clientOf(r)
	ctx = client.WithRequestID(ctx, "") // an import makes many requests
	p.in.User = p.caller.User()
	now := time.Now()

	p.file, err = p.in.ReadOnNode(ctx, now, p.caller)
	if err != nil {
		return nil, p, err
	}

	p.plan, err = reconcile.Compare(ctx, p.caller, now, p.in.Import, p.file, p.in.Choices)
	return ctx, p, err
}
