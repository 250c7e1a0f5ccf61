package server

import (
	"encoding/json/v2"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/service"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/wait"
)

// Belfry answers a request with an unknown verb or entity with not_found, and names the known ones. A known
// request has exactly one answer.
func TestAnUnknownRequestIsNotFound(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	for name, nodes := range map[string][]string{"a single node": {""}, "three nodes": {"a", "b", "c"}} {
		t.Run(name, func(t *testing.T) {
			var known []string
			for _, node := range nodes {
				known = append(known, service.KnownSubjects("", node)...)
			}
			b, err := broker.Start(t.Context(), broker.Config{Name: Name, DontListen: true, StoreDir: t.TempDir(), Logger: logger, ServiceDeny: known})
			if err != nil {
				t.Fatal(err)
			}
			defer b.Stop()
			log := memlog.New(memlog.Faults{})
			for _, node := range nodes {
				started := serve(t, b, log, node, logger)
				if node == "a" {
					go started.Lead(t.Context())
				}
			}
			conn, err := b.CallerConn("caller")
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			subjects := map[string]string{
				"admin.item.frobnicate": "create_many", "admin.gizmo.create": "trigger", "admin": "1 words", "admin.item": "2 words",
				"admin.item.create.now.please": "5 words",
			}
			if nodes[0] != "" {
				subjects["admin.item.frobnicate."+nodes[0]] = "create_many" // with the name that the NATS server appends
			}
			for subject, want := range subjects {
				m, err := conn.Request("belfry.api."+subject, []byte("{}"), wait.Timeout)
				if err != nil {
					t.Errorf("%s: %v", subject, err)
					continue
				}
				var answer api.ErrorBody
				if err := json.Unmarshal(m.Data, &answer); err != nil || answer.Error == nil || answer.Error.Code != api.NotFound || !strings.Contains(answer.Error.Message, want) {
					t.Errorf("%s: got answer %s, want not_found with %q", subject, m.Data, want)
				}
			}
			if _, err := client.New(conn, api.Admin).Ask(t.Context(), "item", "frobnicate", struct{}{}); err == nil || !strings.HasPrefix(err.Error(), "not_found") {
				t.Errorf("client: got error %v, want not_found", err)
			}

			inbox := conn.NewRespInbox()
			answers, err := conn.SubscribeSync(inbox)
			if err != nil {
				t.Fatal(err)
			}
			if err := conn.PublishMsg(&nats.Msg{Subject: "belfry.api.admin.user.list", Reply: inbox}); err != nil {
				t.Fatal(err)
			}
			if m, err := answers.NextMsg(wait.Timeout); err != nil || m.Header.Get(api.HeaderErrorCode) != "" {
				t.Errorf("user.list: got answer %v and error %v, want an answer without an error", m, err)
			}
			if m, err := answers.NextMsg(100 * time.Millisecond); err == nil {
				t.Errorf("user.list: got a second answer %s, want one", m.Data)
			}
		})
	}
}

// The NATS server delivers a known request only to its verb, and not to the subscription for unknown ones.
func TestAKnownRequestArrivesOnce(t *testing.T) {
	for name, node := range map[string]string{"a single node": "", "a cluster member": "a"} {
		t.Run(name, func(t *testing.T) {
			b, err := broker.Start(t.Context(), broker.Config{DontListen: true, StoreDir: t.TempDir(), ServiceDeny: service.KnownSubjects("", node)})
			if err != nil {
				t.Fatal(err)
			}
			defer b.Stop()
			conn, err := b.ServiceConn("api")
			if err != nil {
				t.Fatal(err)
			}
			unknown, err := conn.QueueSubscribeSync("belfry.api.>", "unknown")
			if err != nil {
				t.Fatal(err)
			}
			verbs, err := conn.QueueSubscribeSync("belfry.api.*.item.>", "q")
			if err != nil {
				t.Fatal(err)
			}
			caller, err := b.CallerConn("caller")
			if err != nil {
				t.Fatal(err)
			}
			if err := conn.Flush(); err != nil {
				t.Fatal(err)
			}
			at := strings.TrimSuffix("."+node, ".")
			for _, verb := range []string{"item.create", "item.frobnicate", "item.list"} {
				if err := caller.Publish("belfry.api.admin."+verb+at, nil); err != nil {
					t.Fatal(err)
				}
			}
			for range 3 {
				if _, err := verbs.NextMsg(wait.Timeout); err != nil {
					t.Fatal(err)
				}
			}
			if err := conn.Flush(); err != nil {
				t.Fatal(err)
			}
			m, err := unknown.NextMsg(wait.Timeout)
			if err != nil || m.Subject != "belfry.api.admin.item.frobnicate"+at {
				t.Errorf("got the unknown request %v and error %v, want item.frobnicate", m, err)
			}
			if n, _, _ := unknown.Pending(); n != 0 {
				t.Errorf("%d known requests also arrived as unknown ones, want 0", n)
			}
		})
	}
}
