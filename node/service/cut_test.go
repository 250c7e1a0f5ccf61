package service

import (
	"encoding/json/v2"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

func (c *testCluster) history() (h projection.History) {
	_ = c.leader.cfg.Scheduler.Look(func(st *projection.State) { h = *st.History() })
	return h
}

// until lets time pass until the history fits.
func (c *testCluster) until(fits func(projection.History) bool) {
	c.t.Helper()
	for n := 0; !fits(c.history()); n++ {
		if n > 1000 {
			c.t.Fatalf("history does not go on: %+v", c.history())
		}
		time.Sleep(time.Second)
		c.heartbeat()
	}
	shortPause()
}

// mark asks for an erasure, and returns the mark at which history will begin.
func (c *testCluster) mark() projection.Mark {
	c.t.Helper()
	time.Sleep(time.Second)
	c.must("a", "history.cut", "", `{}`)
	c.until(func(h projection.History) bool { return !h.Erasing })
	return c.history().LastMark()
}

// cut returns when the log begins at the last mark.
func (c *testCluster) cut() {
	c.t.Helper()
	c.until(func(h projection.History) bool {
		info, _ := c.log.Info(c.t.Context())
		return info.FirstSeq == h.LastMark().Seq
	})
}

func (r *byHand) tellAll(lines string) {
	r.t.Helper()
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		r.tell(strings.TrimSpace(line))
	}
}

const nextYear = `"run_date_time":"2001-01-01T00:00:00Z","function":"hello"`

func TestACutChangesNoAnswerAboutWhatIsKept(t *testing.T) {
	setting.Long(t)
	withRunByHand(t, func(r *byHand) {
		r.id = r.must("a", "function.run", "", `{"id":"hello","data":{"a":"`+strings.Repeat("x", 250_000)+`"}}`)
		r.claim()
		_ = r.store(1)
		for n := range 3 { // so the run is restated in parts
			r.tell(fmt.Sprintf(`run.signal {"id":"$r","name":"s%d","data":{"a":"%s"}}`, n, strings.Repeat("y", 60_000)))
		}
		r.tellAll(`
			item.create {"id":"sci_000000000000000idle","name":"idle",` + nextYear + `}
			item.create {"id":"sci_000000000000000moved","name":"moved",` + nextYear + `}
			function.create {"id":"fun_000000000000000twice","name":"twice","code":"pass"}
			function.create {"id":"fun_000000000000000late","name":"late","code":"pass"}
			function.create {"id":"fun_000000000000000early","name":"early","code":"pass"}
			function.delete {"id":"fun_000000000000000early"}
			user.create {"id":"bob"}`)
		trigger := r.must("a", "trigger.create", "", `{"name":"t","function":"hello","cron_schedule":"0 0 1 6 *"}`)
		r.must("a", "run.cancel", "", `{"id":"`+r.must("a", "trigger.run", "", `{"id":"t"}`)+`"}`)
		r.must("a", "trigger.create", "", `{"name":"u","function":"hello","cron_schedule":"0 0 1 6 *"}`)
		fired := r.must("a", "trigger.run", "", `{"id":"u"}`)
		mark := r.mark()
		r.completeRun()
		r.tellAll(`
			item.update {"id":"sci_000000000000000moved","name":"moved on"}
			function.update {"id":"fun_000000000000000twice","description":"first life"}
			function.delete {"id":"fun_000000000000000twice"}
			function.create {"id":"fun_000000000000000twice","name":"twice","code":"pass # 2"}
			function.delete {"id":"fun_000000000000000late"}
			trigger.update {"id":"t","description":"later"}
			item.create {"id":"sci_000000000000000new","name":"new",` + nextYear + `}`)
		var requests []string
		for _, id := range []string{r.id, fired, trigger, "sci_000000000000000idle", "sci_000000000000000moved", "sci_000000000000000new", "fun_000000000000000twice", "fun_000000000000000late", "bob"} {
			for seq := mark.Seq; seq <= r.lastSeq(); seq++ {
				requests = append(requests, fmt.Sprintf(`audit.at {"id":%q,"seq":%d}`, id, seq))
			}
			requests = append(requests, fmt.Sprintf(`audit.at {"id":%q,"time":%q}`, id, mark.Time),
				fmt.Sprintf(`audit.events {"id":%q,"since":%q,"names":true}`, id, mark.Time),
				fmt.Sprintf(`audit.events {"id":%q,"since":%q,"newest":true}`, id, mark.Time))
		}
		requests = append(requests, `item.list {"status":"Queued"}`, `item.get {"id":"sci_000000000000000idle"}`, `trigger.get {"name":"t"}`, `function.list {}`,
			`run.get {"id":"`+fired+`"}`, `run.logs {"id":"`+r.id+`"}`, `function.versions {"name":"hello"}`, `audit.events {"id":"sci_000000000000000new"}`)
		lastSeq := regexp.MustCompile(`,"last_seq":\d+`)
		answer := func(node, request string) string {
			verb, body, _ := strings.Cut(request, " ")
			got, err := r.ask(node, verb, "", body)
			_ = got.Canonicalize()
			return fmt.Sprint(lastSeq.ReplaceAllString(string(got), ""), err)
		}
		before := map[string]string{}
		for _, request := range requests {
			before[request] = answer("a", request)
		}
		r.cut()
		short := strings.NewReplacer(strings.Repeat("x", 100), "", strings.Repeat("y", 100), "")
		for _, request := range requests {
			for _, node := range []string{"a", "b"} {
				if got := answer(node, request); got != before[request] {
					t.Errorf("%s at %s\ngot  %s\nwant %s", request, node, short.Replace(got), short.Replace(before[request]))
				}
			}
		}
	})
}

func TestAnswersLackWhatIsCutBeforeItsRowsGo(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tellAll(`
			item.create {"id":"sci_000000000000000ended","name":"ended","key":"k",` + nextYear + `}
			item.cancel {"id":"sci_000000000000000ended"}`)
		mark := r.mark()
		r.until(func(projection.History) bool {
			return time.Since(mark.Time.Std()) > projection.RequestMemory-2*time.Second
		})
		for end := time.Now().Add(time.Minute); r.history().First.Seq == 0 && time.Now().Before(end); {
			time.Sleep(500 * time.Microsecond) // the leader rests for a millisecond after the cut
		}
		for _, body := range []string{`{"id":"sci_000000000000000ended"}`, `{"key":"k"}`} {
			if got, err := r.ask("a", "item.get", "", body); !api.Is(err, api.NotFound) {
				t.Errorf("item.get %s gives %s, %v; want not_found", body, got, err)
			}
		}
		if r.history().Cleared == mark.Seq {
			t.Error("the rows had gone before the requests")
		}
	})
}

func TestTheStatusTellsOfAPurgeByAnotherProgram(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		wantProblem := func(want bool) {
			t.Helper()
			for _, node := range []string{"a", "b"} {
				if got, err := r.ask(node, "cluster.status", "", `{}`); err != nil || strings.Contains(string(got), "another program has purged") != want {
					t.Errorf("the status of %s is %s, %v; want the problem: %v", node, got, err, want)
				}
			}
		}
		r.tell(`item.create {"id":"sci_000000000000000open","name":"open",` + nextYear + `}`)
		wantProblem(false)
		shortPause()
		if err := r.log.Purge(t.Context(), r.lastSeq()); err != nil {
			t.Fatal(err)
		}
		wantProblem(true)
		r.mark()
		r.cut()
		wantProblem(false)
		r.start("c", memlog.Faults{})
		r.must("c", "item.get", "", `{"id":"sci_000000000000000open"}`)
	})
}

func TestAnswersNameTheBeginningOfHistory(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.completeRun()
		r.tellAll(`
			user.create {"id":"vic"}
			item.create#first {"id":"sci_000000000000000open","name":"open",` + nextYear + `}
			item.create {"id":"sci_000000000000000ended","name":"ended","key":"k",` + nextYear + `}
			item.cancel {"id":"sci_000000000000000ended"}
			function.update {"id":"hello","code":"pass # 2"}`)
		r.setRole("vic", "viewer")
		rule := r.must("a", "rule.create", "", `{"name":"r","subject":"lead.new","function":"hello","after":"30d"}`)
		trigger := r.must("a", "trigger.create", "", `{"name":"t","function":"hello","cron_schedule":"0 0 1 6 *"}`)
		r.tell(`message.send {"subject":"lead.new","id":"m1"}`)
		r.tell(`message.send {"subject":"crm.ann"}`)
		mark := r.mark()
		r.tell(`audit.at {"id":"sci_000000000000000open","seq":` + fmt.Sprint(mark.Seq-1) + `} => {"name":"open"}`)
		r.cut()
		since := mark.Time.String()
		for _, request := range []string{
			`run.get {"id":"` + r.id + `"}`, `run.logs {"id":"` + r.id + `"}`, `run.retry {"id":"` + r.id + `"}`, `run.list {"item":"sci_000000000000000ended"}`,
			`run.cancel {"id":"` + r.id + `"}`, `run.skip {"id":"` + r.id + `"}`, `item.update {"id":"sci_000000000000000ended","name":"x"}`,
			`item.get {"id":"sci_000000000000000ended"}`, `item.get {"name":"ended"}`, `item.get {"key":"k"}`,
			fmt.Sprintf(`audit.at {"id":"sci_000000000000000open","seq":%d}`, mark.Seq-1), fmt.Sprintf(`audit.at {"id":"sci_000000000000000open","time":%q}`, mark.Time-1),
			fmt.Sprintf(`audit.at {"id":"sci_000000000000000ended","seq":%d}`, mark.Seq), fmt.Sprintf(`audit.events {"after":"%d"}`, mark.Seq-2),
			`audit.events {"after":"2","id":"sci_000000000000000open"}`, fmt.Sprintf(`audit.events {"until":%q}`, since),
			`rule.test {"id":"` + rule + `","place":"2.00000"}`, `rule.test {"id":"` + rule + `","run":"sci_000000000000000open"}`,
		} {
			verb, body, _ := strings.Cut(request, " ")
			if _, err := r.ask("b", verb, "", body); !api.Is(err, api.NotFound) || !strings.Contains(err.Error(), since) {
				t.Errorf("%s: got %v, want not_found with %s", request, err, since)
			}
		}
		r.tellAll(strings.NewReplacer("CUT", `"history_since":"`+since+`"`, "SINCE", since, "FIRST-1", fmt.Sprint(mark.Seq-1), "RULE", rule, "TRIGGER", trigger).Replace(`
			run.list {} => {"records":[],CUT}
			run.list {"since":"SINCE"} => {"history_since":null}
			vic:run.count {} => {"count":0,CUT}
			vic:item.list {} => {CUT}
			item.count {"status":"Queued"} => {"count":2,"history_since":null}
			vic:run.stats {} => {"since":"SINCE",CUT}
			vic:function.health {} => {"since":"SINCE","previous_since":null,CUT}
			vic:run.timeline {} => {CUT}
			vic:run.failures {} => {CUT}
			vic:run.recent {"triggers":["TRIGGER"]} => {CUT}
			rule.messages {"id":"RULE"} => {"messages":[],CUT}
			function.versions {"name":"hello"} => {"versions":[{"version":2}],CUT}
			audit.events {} => {"events":[{"type":"belfry.history.cut"}],CUT}
			audit.events {"since":"1999-01-01T00:00:00Z"} => {CUT}
			audit.events {"newest":true} => {CUT}
			audit.events {"after":"0"} => {"events":[{"type":"belfry.history.cut"}],CUT}
			run.retry_many {"function":"hello","dry_run":true} => {"matched":0,CUT}
			message.unmatched {} => {"subjects":[]}
			audit.events {"after":"FIRST-1"} => {"history_since":null}
			audit.events {"id":"sci_000000000000000open"} => {"events":[],CUT}
			audit.events {"id":"sci_000000000000000open","newest":true} => {"events":[],CUT}
			audit.events {"id":"sci_000000000000000open","upkeep":true} => {"events":[{"type":"belfry.history.restated"}]}
			audit.events {"verbs":["begun"]} => {"events":[{"type":"belfry.history.begun"}]}
			vic:audit.events {"upkeep":true} => forbidden
			item.create#first {"id":"sci_000000000000000open","name":"open",` + nextYear + `} => ={"revision":1}
			item.create {"id":"sci_000000000000000open","name":"other",` + nextYear + `} => already_exists id
			message.send {"subject":"lead.new","id":"m1"} => {"repeated":true,"created":[]}`))
	})
}

func TestARunThatIsOlderThanHistoryKeepsItsSteps(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		_ = r.store(1)
		r.sleep("early")
		r.tell(`function.update {"id":"hello","code":"pass # 2"}`)
		r.tell(`function.update {"id":"hello","code":"pass # 3"}`)
		r.mark()
		r.cut()
		r.tell(`function.versions {"name":"hello"} => {"versions":[{"version":1},{"version":3}],"history_since":"2000…"}`)
		r.tell(`run.logs {"id":"$r"} => {"lines":[],"truncated":true,"missing":"everything up to the end of attempt 1","history_since":"2000…"}`)
		r.tell(`run.get {"id":"$r"} => {"logs":[],"history_since":"2000…"}`)
		r.claim()
		r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "KeyError"}}, "late")
		r.tell(`run.logs {"id":"$r"} => {"lines":[{"text":"late"}],"ended":true,"missing":"everything up to the end of attempt 1"}`)
		r.tell(`run.logs {"id":"$r","attempt":1} => not_found attempt`)
		r.tell(`run.retry {"id":"$r","keep_steps":true} => {"steps":[{"name":"1"},{"name":"2"}]}`)
	})
}

func TestARepeatedRequestOutlastsTheRunThatItNames(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "KeyError"}})
		r.mark()
		time.Sleep(time.Minute) // so the ids still count after the cut
		body := `{"id":"` + r.id + `"}`
		r.tell(`run.resolve#done {"id":"$r"}`)
		r.tell(`run.reopen#undone {"id":"$r"}`)
		again := r.must("a", "run.retry", "again", body)
		r.cut()
		r.tell(`run.get {"id":"$r"} => not_found`)
		r.tell(`run.resolve#done {"id":"$r"} => ={"run":"` + r.id + `"}`)
		r.tell(`run.reopen#undone {"id":"$r"} => ={"run":"` + r.id + `"}`)
		if got := r.must("b", "run.retry", "again", body); got != again {
			t.Errorf("got %s, want %s", got, again)
		}
	})
}

func TestVersionsComeInPagesWithoutGaps(t *testing.T) {
	setting.Long(t)
	withRunByHand(t, func(r *byHand) {
		const versions = 40
		for _, id := range []string{"fun_000000000000000a", "fun_000000000000000b"} {
			r.must("a", "function.create", "", fmt.Sprintf(`{"id":%q,"name":%[1]q,"code":"pass"}`, id))
			for n := 2; n <= versions; n++ {
				r.must("a", "function.update", "", fmt.Sprintf(`{"id":%q,"code":"# %d %s"}`, id, n, strings.Repeat("x", 30_000)))
			}
		}
		seen, pages := 0, 0
		for page := (api.FunctionVersions{}); pages == 0 || page.Next != ""; pages++ {
			answer, err := r.ask("a", "function.versions", "", `{"id":"fun_000000000000000a","cursor":"`+page.Next+`"}`)
			if page = (api.FunctionVersions{}); err != nil || json.Unmarshal(answer, &page) != nil {
				t.Fatal(err)
			}
			for _, v := range page.Versions {
				if seen++; v.Version != seen {
					t.Fatalf("got version %d, want %d", v.Version, seen)
				}
			}
		}
		if seen != versions || pages < 2 {
			t.Errorf("got %d versions on %d pages, want %d on several", seen, pages, versions)
		}
	})
}
