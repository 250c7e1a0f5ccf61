package web

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"net/http"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// backup sends one stream of a backup in frames. It ends with the token, and when the node stops.
func (s *Server) backup(w http.ResponseWriter, r *http.Request) {
	opened := s.session.Load()
	body, memory, refused := s.readRequest(w, r, opened)
	if refused != nil {
		refuse(w, refused)
		return
	}
	memory.Release() // the download does not keep the body

	var in protocol.Backup
	if err := json.Unmarshal(body, &in, json.RejectUnknownMembers(true)); err != nil {
		refuse(w, api.Errorf(api.Invalid, "", `the request cannot be read: send {"stream":"events"} or {"stream":"output"}`))
		return
	}

	ctx, caller := opened.clientOf(r)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop := context.AfterFunc(opened.life.Context(), func() { cancel(errNotServing()) })
	defer stop()

	out := &frameWriter{w: w}
	queue := newChunkQueue(out)
	saved, err := caller.SaveStream(ctx, in.Stream, queue)
	err = cmp.Or(err, queue.drain())
	if err != nil {
		out.finish(nil, err)
		return
	}
	out.finish(json.Marshal(saved))
}
