package service

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// reply sends a request to a node and returns the NATS message of its answer. It fails the test if NATS would refuse
// the message for its size.
func (c *testCluster) reply(node, verb, id, body string) *nats.Msg {
	c.t.Helper()
	s := c.nodes[node]
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	var answer any
	r, wait, err := s.newRequest(verb, api.Admin, id, command.ReadBody([]byte(body)))
	if err == nil {
		answer, err = s.carryOut(ctx, r, wait)
	}
	m := newReply(s.cfg.Logger, "", "", answer, err)
	if size := m.Size(); size > api.RequestBytesMax {
		c.t.Errorf("%s at %s: the answer has %d bytes, NATS carries %d", verb, node, size, api.RequestBytesMax)
	}
	return m
}

// The records that item.create_many creates can be too long for one NATS message. The answer still has a result for
// each item, and so has the answer to the repetition at another node.
func TestCreateManyAnswersAlthoughItsRecordsAreTooLong(t *testing.T) {
	setting.Long(t)
	for name, item := range map[string]string{
		"data":   fmt.Sprintf(`{"name":"n","data":{"d":%q},%s}`, strings.Repeat("x", 700), inAnHour),
		"names":  fmt.Sprintf(`{"name":%q,%s}`, strings.Repeat("😀", api.NameLengthMax), inAnHour),
		"errors": fmt.Sprintf(`{"name":"n",%q:1}`, strings.Repeat("\\", 450)),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a", "b", "c")
				defer c.stop()
				c.createFunction()
				body := `{"items":[` + strings.Join(slices.Repeat([]string{item}, api.ManyMax), ",") + `]}`
				var first string
				for _, node := range []string{"a", "b"} {
					m := c.reply(node, "item.create_many", "many", body)
					var answer struct {
						Results []map[string]jsontext.Value `json:"results"`
						Partial bool                        `json:"partial"`
					}
					if err := json.Unmarshal(m.Data, &answer); err != nil || len(answer.Results) != api.ManyMax {
						t.Fatalf("%s answers with %d results, want %d (%v): %.300s", node, len(answer.Results), api.ManyMax, err, m.Data)
					}
					for n, r := range answer.Results {
						if refusal := name == "errors"; refusal != (r["error"] != nil) || refusal == (r["id"] != nil) || !refusal && r["data"] != nil == answer.Partial {
							t.Fatalf("%s answers with the result %d %s, want an error: %v, partial: %v", node, n, r, refusal, answer.Partial)
						}
					}
					if first == "" {
						first = string(m.Data)
					}
					if string(m.Data) != first {
						t.Errorf("the repetition at %s answers %.300s\nwant %.300s", node, m.Data, first)
					}
				}
				c.checkLog()
			})
		})
	}
}

// item.create_many finds a thousand existing items with a few reads of the log, because they share commits.
func TestCreateManyReadsExistingItemsTogether(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		var reads atomic.Int32
		c.start("a", memlog.Faults{BeforeRead: func() error { reads.Add(1); return nil }})
		c.heartbeat()
		c.createFunction()
		items := make([]string, api.ManyMax)
		for n := range items {
			items[n] = fmt.Sprintf(`{"id":"sci_%026d","name":"n",%s}`, n, inAnHour)
		}
		body := `{"items":[` + strings.Join(items, ",") + `]}`
		first := c.reply("a", "item.create_many", "", body)
		reads.Store(0)
		again := c.reply("a", "item.create_many", "", body)
		places := make([]string, api.ManyMax)
		for n := range places {
			places[n] = strconv.Itoa(n)
		}
		if want := strings.TrimSuffix(string(first.Data), "}") + `,"existing":[` + strings.Join(places, ",") + `]}`; string(again.Data) != want {
			t.Errorf("the repetition answers %.300s\nwant %.300s", again.Data, want)
		}
		if n := reads.Load(); n > 10 {
			t.Errorf("the log was read %d times, want at most 10", n)
		}
	})
}

// Each version of a function can be as long as a page, so function.versions answers in pages.
func TestVersionsOfLongCodeComeInPages(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		id := c.createFunction()
		const updates = 3
		for n := range updates {
			c.must("a", "function.update", "", fmt.Sprintf(`{"id":%q,"code":%q}`, id, strings.Repeat(fmt.Sprint(n), api.CodeBytesMax)))
			c.must("a", "function.update", "", fmt.Sprintf(`{"id":%q,"description":"%d"}`, id, n))
		}
		var versions []int
		for cursor := ""; ; {
			var page api.FunctionVersions
			m := c.reply("b", "function.versions", "", fmt.Sprintf(`{"name":"hello","cursor":%q}`, cursor))
			if err := json.Unmarshal(m.Data, &page); err != nil || len(page.Versions) == 0 {
				t.Fatalf("%v: %.300s", err, m.Data)
			}
			for _, v := range page.Versions {
				versions = append(versions, v.Version)
			}
			if cursor = page.Next; cursor == "" {
				break
			}
		}
		if want := []int{1, 2, 3, 4}; !slices.Equal(versions, want) {
			t.Errorf("the versions are %v, want %v", versions, want)
		}
	})
}

// Errors quote what the caller has sent. They cut it short, so that the answer is never too long.
func TestErrorsCutLongInputShort(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		long := strings.Repeat("\x01\"\\é", 2000)
		text, err := json.Marshal(long)
		if err != nil {
			t.Fatal(err)
		}
		for name := range c.leader.verbs {
			for _, body := range []string{
				`{"id":` + string(text) + `}`, `{"name":` + string(text) + `}`, `{` + string(text) + `:1}`, string(text), long,
				`{"id":"` + string([]byte{0xff, 0xfe}) + `"}`,
				`{"id":"x","status":` + string(text) + `}`, `{"function":` + string(text) + `}`, `{"entity":` + string(text) + `}`,
				`{"cursor":` + string(text) + `}`, `{"since":` + string(text) + `}`, `{"id":"x","wait":` + string(text) + `}`,
				`{"cron_schedule":` + string(text) + `}`, `{"trigger":` + string(text) + `}`, `{"to":` + string(text) + `}`,
			} {
				for _, node := range []string{"a", "b"} {
					m := c.reply(node, name, "", body)
					var answer api.ErrorBody
					if m.Header.Get(api.HeaderErrorCode) == "" {
						continue
					}
					if err := json.Unmarshal(m.Data, &answer); err != nil || answer.Error == nil || answer.Error.Code == api.Internal || m.Size() > 5<<10 {
						t.Errorf("%s %.30q answers with %d bytes (%v), want an error of at most %d: %.300s", name, body, m.Size(), err, 5<<10, m.Data)
					}
				}
			}
		}
	})
}

// During an upgrade, the leader may not know a forwarded verb yet. It refuses it at once, so that the caller
// does not wait for a timeout.
func TestALeaderOfAnOlderReleaseRefusesAnUnknownVerb(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		c.nodes["a"].peers.verbs = nil
		began := time.Now()
		_, err := c.ask("b", "item.create", "", `{"name":"n",`+inAnHour+`}`)
		if !api.Is(err, api.UpgradePending) || time.Since(began) > 0 {
			t.Errorf("error %v after %s, want %s at once", err, time.Since(began), api.UpgradePending)
		}
	})
}
