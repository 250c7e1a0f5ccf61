package goclient

import (
	"encoding/json/jsontext"
	"errors"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func inOrder(replies ...*nats.Msg) func(int, *nats.Msg) *nats.Msg {
	return func(n int, _ *nats.Msg) *nats.Msg { return replies[n] }
}

func TestPagesFollowTheCursor(t *testing.T) {
	for name, test := range map[string]struct {
		operation string
		request   any
		nexts     []string
		want      []string
	}{
		"a list keeps its filters": {
			"run.list", api.RunList{Name: "x", List: api.List{Cursor: "c0"}}, []string{"c1", ""},
			[]string{`{"cursor":"c0","name":"x"}`, `{"cursor":"c1","name":"x"}`},
		},
		"events end where the position stays": {"audit.events", nil, []string{"7", "7"}, []string{`{}`, `{"after":"7"}`}},
		"an operation of a later release":     {"thing.list", nil, []string{"c1", ""}, []string{`{}`, `{"cursor":"c1"}`}},
	} {
		t.Run(name, func(t *testing.T) {
			reply := func(n int, _ *nats.Msg) *nats.Msg { return success(`{"next":"` + test.nexts[n] + `"}`) }
			inBubble(t, reply, func(t *testing.T, b *belfry) {
				c := b.client()
				defer c.Close()

				var sent []string
				for _, err := range client.Pages[jsontext.Value](t.Context(), c, test.operation, test.request) {
					if err != nil {
						t.Fatal(err)
					}
					sent = append(sent, string(b.requests()[len(sent)].Data))
				}

				if !slices.Equal(sent, test.want) {
					t.Errorf("sent %v, want %v", sent, test.want)
				}
			})
		})
	}
}

func TestAllYieldsEachRecordOrAnError(t *testing.T) {
	for name, test := range map[string]struct {
		last *nats.Msg
		want []string
	}{
		"complete":   {success(`{"records":[{"id":"c"}]}`), []string{"a", "b", "c"}},
		"incomplete": {success(`{"records":[{"id":"c"}],"incomplete":"moved","next":"3"}`), []string{"a", "b", "incomplete"}},
		"refused":    {failure("forbidden", "403", `{"error":{"code":"forbidden","message":"no"}}`), []string{"a", "b", "forbidden"}},
	} {
		t.Run(name, func(t *testing.T) {
			replies := inOrder(success(`{"records":[{"id":"a"},{"id":"b"}],"next":"1"}`), success(`{"records":[],"next":"2"}`), test.last)
			inBubble(t, replies, func(t *testing.T, b *belfry) {
				c := b.client()
				defer c.Close()

				var got []string
				for item, err := range c.Items().All(t.Context(), api.ItemList{}) {
					switch {
					case errors.Is(err, client.ErrIncomplete):
						got = append(got, "incomplete")
					case err != nil:
						got = append(got, string(api.AsError(err).Code))
					default:
						got = append(got, item.ID)
					}
				}

				if !slices.Equal(got, test.want) {
					t.Errorf("got %v, want %v", got, test.want)
				}
			})
		})
	}
}

func TestABreakAsksForNoFurtherPage(t *testing.T) {
	inBubble(t, inOrder(success(`{"records":[{"id":"a"}],"next":"1"}`), success(`{}`)), func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()

		for range c.AllRuns(t.Context(), api.RunList{}) {
			break
		}

		if n := len(b.requests()); n != 1 {
			t.Errorf("sent %d requests, want 1", n)
		}
	})
}

func TestCallRefusesAMalformedName(t *testing.T) {
	for _, name := range []string{"", "item", "item.list.n1", "item list", "item.*"} {
		if _, err := client.Call[any](t.Context(), nil, name, nil); !api.Is(err, api.Invalid) {
			t.Errorf("%q: got %v, want %s", name, err, api.Invalid)
		}
	}
}
