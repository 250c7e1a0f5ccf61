package service

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

func TestARequestOfThisProcessIsServedLikeOneFromNATS(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()

		serve := func(ctx context.Context, user, name, body string) (*nats.Msg, error) {
			m := &nats.Msg{Subject: "belfry.api." + user + "." + name, Header: nats.Header{api.HeaderRequestID: {body[9:12]}}, Data: []byte(body)}
			return c.nodes["a"].Serve(ctx, "tab", m)
		}

		const item = `{"name":"one","function":"hello","after":"1h"}`
		first, _ := serve(t.Context(), api.Admin, "item.create", item)
		duplicate, _ := serve(t.Context(), api.Admin, "item.create", item)
		if id := field(t, first.Data, "id"); id == "" || id != field(t, duplicate.Data, "id") {
			t.Errorf("a request and its duplicate get %s and %s, want one item", first.Data, duplicate.Data)
		}

		refused, _ := serve(t.Context(), "stranger", "item.create", item)
		if refused.Header.Get(api.HeaderErrorCode) == "" || !strings.Contains(string(refused.Data), "stranger") {
			t.Errorf("an unknown user gets %s, want an error", refused.Data)
		}

		if reply, err := serve(t.Context(), api.Admin, "item.invent", item); reply != nil || err != nil {
			t.Errorf("an unknown operation gets %v and the error %v, want it to be left to NATS", reply, err)
		}

		brief, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := serve(brief, api.Admin, "item.create", `{"name":"two","function":"hello","after":"0s","wait":"1m"}`)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a caller that gives up gets the error %v, want that of its context", err)
		}
	})
}
