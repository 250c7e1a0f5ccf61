package web

import (
	"net/http"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/losses"
	"github.com/belfryhq/belfry/projection"
)

// countingRefusals counts the deliveries that get an error. It looks at the status that the vendor gets, so each counts once,
// whichever node has refused it. HEAD, and GET without a query, are probes and deliver nothing.
func (s *Server) countingRefusals(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token, below := strings.CutPrefix(r.URL.Path, api.HookPath)
		isProbe := r.Method == http.MethodHead || r.Method == http.MethodGet && r.URL.RawQuery == ""
		if below && s.cfg.Losses != nil && !isProbe {
			id, _, _ := api.SplitHookToken(token)
			w = refusalWriter{ResponseWriter: w, server: s, hook: id}
		}
		next.ServeHTTP(w, r)
	})
}

// refusalWriter is the response to a delivery.
type refusalWriter struct {
	http.ResponseWriter
	server *Server
	hook   string // the id in the URL, which may be made up
}

// Unwrap lets an http.ResponseController set deadlines.
func (w refusalWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w refusalWriter) WriteHeader(status int) {
	if status >= http.StatusBadRequest {
		w.server.countRefusal(w.hook, losses.OfStatus(status))
	}
	w.ResponseWriter.WriteHeader(status)
}

func (s *Server) countRefusal(id string, reason losses.Reason) {
	var hook *projection.Hook
	err := s.cfg.Logins.Look(func(st *projection.State) { hook = st.Hook(id) })

	switch {
	case err != nil: // the node is starting
		s.cfg.Losses.AddUnchecked(losses.Key{Record: id, Reason: reason})
	case hook == nil: // all unknown ids share one tally, which only the metric shows
		s.cfg.Losses.Add(losses.Key{Reason: losses.WrongURL})
	default:
		s.cfg.Losses.Add(losses.Key{Record: hook.ID, Reason: reason})
	}
}
