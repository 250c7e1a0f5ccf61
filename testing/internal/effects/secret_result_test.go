package effects_test

import (
	"encoding/json/jsontext"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Both values of the secret SITE contain siteMarker. Only the journal may have it.
const (
	siteMarker = "Zq7Xv4Kp"
	siteFirst  = "https://" + siteMarker + ".example.com"
	siteSecond = "https://" + siteMarker + ".example.org"
)

func withSite() fields { return fields{"env": []string{"SITE"}} }

// startSite starts a node with the secret SITE, and the function link, whose result contains it.
func startSite(t *testing.T) *node {
	t.Helper()
	n := startNode(t)
	n.do("secret.set", fields{"name": "SITE", "value": siteFirst})
	n.function("link", `return {"url": f"{os.environ['SITE']}/{n}", "n": n, "text": "***"}`, withSite())
	return n
}

// scenario runs a subtest on the same node, with an empty journal and the first value of SITE.
func (n *node) scenario(name string, test func(*node)) {
	n.t.Run(name, func(t *testing.T) {
		own := *n
		own.t = t
		own.must(os.Truncate(n.journalPath(), 0))
		own.do("secret.set", fields{"name": "SITE", "value": siteFirst})

		test(&own)
	})
}

func (n *node) wantNotes(want ...string) {
	n.t.Helper()
	if got := n.notes(); !slices.Equal(got, want) {
		n.t.Errorf("the journal has %q, want %q", got, want)
	}
}

func (n *node) wantResult(id, want string) {
	n.t.Helper()
	if run := n.awaitEnd(id); string(run.Result) != want {
		n.t.Errorf("the run is %s with %.200s and %+v, want %.200s", run.Status, run.Result, run.Error, want)
	}
}

func (n *node) wantError(id, errorType string, parts ...string) {
	n.t.Helper()
	run := n.awaitEnd(id)
	if run.Error == nil || run.Error.Type != errorType || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(run.Error.Message, part) }) {
		n.t.Errorf("the run is %s with %+v, want %s with %q", run.Status, run.Error, errorType, parts)
	}
}

func (n *node) rerun(id string) string {
	n.t.Helper()
	return ask[api.Run](n, "run.retry", fields{"id": id, "keep_steps": true}).ID
}

// wantNoSite searches all events, and the records and the output of some runs. Only events may have a ciphertext.
func (n *node) wantNoSite(runs ...string) {
	n.t.Helper()
	records := ""
	for _, id := range runs {
		records += string(ask[jsontext.Value](n, "run.get", fields{"id": id})) + string(ask[jsontext.Value](n, "run.logs", fields{"id": id}))
	}
	events := string(ask[jsontext.Value](n, "audit.events", fields{"limit": 1000}))

	if strings.Contains(records+events+n.process.Stderr(), siteMarker) || strings.Contains(records, "ciphertext") {
		n.t.Errorf("the secret or its ciphertext shows:\n%s\n%s", records, events)
	}
	if verdict := ask[jsontext.Value](n, "audit.verify", fields{"wait": "1m"}); !strings.Contains(string(verdict), `"violations":[]`) {
		n.t.Errorf("the log verifier says %s", verdict)
	}
	n.checkLog()
}

func TestCodeReadsTheSecretsInResultsAndPeopleDoNot(t *testing.T) {
	t.Parallel()
	n := startSite(t)

	n.scenario("a replay and a rerun get the value that a step has returned, after the secret has changed", func(n *node) {
		n.function("charge", `
receipt = valstorm.step("charge", lambda: note("charged") and os.environ["SITE"] + "/r")
valstorm.wait_for("go")
print(note(receipt))
if not flag("fixed"):
    raise ValueError(receipt)
return receipt`, withSite())

		run := n.item("charge", nil)
		n.awaitRun(run, "waits", func(r api.Run) bool { return r.Waiting != nil || hasEnded(r) })
		n.do("secret.set", fields{"name": "SITE", "value": siteSecond})
		n.do("run.signal", fields{"id": run, "name": "go"})
		n.wantError(run, "ValueError", "***/r")

		n.setFlag("fixed")
		rerun := n.rerun(run)
		n.wantResult(rerun, `"***/r"`)
		n.wantNotes("charged", siteFirst+"/r", siteFirst+"/r")
		n.wantNoSite(run, rerun)
	})

	n.scenario("callers without the secret get the value, and do not show it", func(n *node) {
		n.do("automation.create", fields{"name": "links", "steps": []fields{{"name": "s", "function": "link", "each": "1..2", "data": fields{"n": "{{ item }}"}}}})
		n.function("middle", `
url = valstorm.call("link", {"n": n})["url"]
print(url)
return valstorm.step("copy", lambda: url)`)
		n.function("top", `
urls = valstorm.call_each("middle", [{"n": 7}, {"n": 8}]) + [link["url"] for link in valstorm.call_each("links", [{}])[0]]
print(note(" ".join(urls)))
return urls`)

		run := n.item("top", nil)
		n.wantResult(run, `["***/7","***/8","***/1","***/2"]`)
		n.wantNotes(fmt.Sprintf("%[1]s/7 %[1]s/8 %[1]s/1 %[1]s/2", siteFirst))
		n.wantNoSite(run)
	})

	n.scenario("a rerun keeps the true results of the calls that have completed", func(n *node) {
		n.function("flaky", `
assert n == 0 or flag("up")
return f"{os.environ['SITE']}/{note(n)}"`, withSite())
		n.function("both", `note(" ".join(valstorm.call_each("flaky", [{"n": 1}, {"n": 0}])))`)

		run := n.item("both", nil)
		n.awaitEnd(run)
		n.setFlag("up")
		n.wantResult(n.rerun(run), "null")
		n.wantNotes("0", "1", siteFirst+"/1 "+siteFirst+"/0")
	})

	n.function("read", `note(f"{n['n']} {n['url']}")`)
	for name, code := range map[string]string{
		"call":              `valstorm.call("read", data)`,
		"a large call_each": `valstorm.call_each("read", [{**data, "text": "x" * 200_000}] * 3)`,
		"schedule":          `valstorm.schedule("read", after=0, data=data, name=data["n"]["url"])`,
	} {
		n.scenario(name+" passes on the true result of a call", func(n *node) {
			n.function(name, `data = {"n": valstorm.call("link", {"n": 7})}`+"\n"+code, withSite())

			run := n.item(name, nil)
			n.wantResult(run, "null")
			wait.Until(n.t, "the receiver has run", func() bool { return slices.Contains(n.notes(), "7 "+siteFirst+"/7") })
			n.wantNoSite(run)
		})
	}

	n.scenario("a call gets the run's own secret", func(n *node) {
		n.function("own", `valstorm.call("read", {"n": {"n": 1, "url": os.environ["SITE"]}})`, withSite())

		run := n.item("own", nil)
		n.wantResult(run, "null")
		n.wantNotes("1 " + siteFirst)
		n.wantNoSite(run)
	})

	n.scenario("a warm caller passes the value on once it is a plain variable", func(n *node) {
		n.function("forward", `
url = valstorm.call("link")["url"]
return valstorm.call("link", {"n": url})["n"] if n else url`)
		n.wantResult(n.item("forward", false), `"***/None"`)

		n.do("variable.set", fields{"name": "SITE", "value": siteFirst, "force": true})
		n.do("secret.delete", fields{"name": "SITE", "force": true})
		n.wantResult(n.item("forward", true), `"`+siteFirst+`/None"`)
	})
}

func TestRulesAndAutomationsPassSecretsOnAndCannotReadThem(t *testing.T) {
	t.Parallel()
	n := startSite(t)
	n.function("mail", `note(n)`)
	n.function("load", `note("all " + kwargs["result"]["url"])`)

	awaitNotes := func(n *node, want ...string) {
		wait.Until(n.t, "the receivers have run", func() bool { return len(n.notes()) >= len(want) })
		n.wantNotesInAnyOrder(want...)
	}

	n.scenario("rules", func(n *node) {
		for name, rule := range map[string]fields{
			"url":   {"function": "mail", "data": fields{"n": "see {{ event.result.url }} {{ event.result.text }}"}},
			"all":   {"function": "load"},
			"text":  {"function": "mail", "data": fields{"n": "got {{ [event.result.url] }} {{ string([event.result.url]) }}"}},
			"upper": {"function": "mail", "data": fields{"n": "{{ upper(event.result.url) }}"}},
		} {
			n.do("rule.create", merged(fields{"name": name, "subject": "belfry.feed.*.*.completed", "when": "event.function.name == 'link' and event.result.n == 7"}, rule))
		}

		n.awaitEnd(n.item("link", 7))
		awaitNotes(n, "see "+siteFirst+"/7 ***", "all "+siteFirst+"/7", `got ["`+siteFirst+`/7"] ["`+siteFirst+`/7"]`)

		failures := string(ask[jsontext.Value](n, "run.failures", nil))
		if len(ask[api.FailuresView](n, "run.failures", nil).Rules) != 1 || !strings.Contains(failures, "the secret SITE") || !strings.Contains(failures, "belfry variable set") {
			n.t.Errorf("want the failure of one rule, with the secret and the remedy: %s", failures)
		}
	})

	n.scenario("steps, and their rerun", func(n *node) {
		n.function("late", `assert flag("up")`+"\n"+`note(n)`)
		n.do("automation.create", fields{"name": "send", "steps": []fields{
			{"name": "make", "function": "link", "each": "1..2", "data": fields{"n": "{{ item }}"}},
			{"name": "each", "function": "mail", "each": "map(steps.make.result, .url)", "data": fields{"n": "{{ item }}"}},
			{"name": "late", "function": "late", "data": fields{"n": "{{ steps.make.result[1].url + '!' }}"}},
			{"name": "read", "function": "mail", "when": "steps.make.result[0].url != ''"},
		}})

		run := ask[api.Run](n, "automation.run", fields{"id": "send"}).ID
		n.awaitEnd(run)
		n.setFlag("up")
		n.wantError(n.rerun(run), "StepFailed", "the secret SITE", "belfry variable set")
		awaitNotes(n, siteFirst+"/1", siteFirst+"/2", siteFirst+"/2!")
		n.wantNoSite(run)
	})

	n.scenario("a rule's signal becomes the result of an automation", func(n *node) {
		n.do("automation.create", fields{"name": "await", "steps": []fields{{"name": "link", "wait": fields{"signal": []string{"go"}}}}})
		for name, rule := range map[string]fields{
			"signal": {"when": "event.function.name == 'link'", "signal": "go", "key": "waiting", "data": fields{"url": "{{ event.result.url }}"}},
			"result": {"when": "event.automation.name == 'await'", "function": "mail", "data": fields{"n": "{{ event.result.data.url }}"}},
		} {
			n.do("rule.create", merged(fields{"name": name, "subject": "belfry.feed.*.*.completed"}, rule))
		}

		run := ask[api.Run](n, "automation.run", fields{"id": "await", "key": "waiting"}).ID
		n.item("link", 9)
		awaitNotes(n, siteFirst+"/9")
		n.wantNoSite(run)
	})

	n.scenario("a limit cannot group by a secret", func(n *node) {
		n.do("limit.create", fields{"name": "hosts", "functions": []string{"mail"}, "group_by": "data.n.url", "group_concurrency": 1})
		n.do("automation.create", fields{"name": "grouped", "steps": []fields{
			{"name": "make", "function": "link"},
			{"name": "mail", "function": "mail", "data": fields{"n": "{{ steps.make.result }}"}},
		}})

		run := ask[api.Run](n, "automation.run", fields{"id": "grouped"}).ID
		n.wantError(run, "StepFailed", "SecretInGroup", "data.n.url")
		n.wantNotes()
		n.wantNoSite(run)
	})
}

func TestARunWithoutTheKeyOfItsResultsWaitsForIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startSite(t)
	n.function("mail", `
url = valstorm.call("link", {"n": 7})["url"]
valstorm.wait_for("go")
note(url)`)

	run := n.item("mail", nil)
	n.awaitRun(run, "waits for its signal", func(r api.Run) bool { return r.Waiting != nil && r.Waiting.Kind == "wait_for" })

	key := filepath.Join(n.process.Dir, "secrets.key")
	n.process.Kill()
	n.must(os.Rename(key, key+".old"))
	n.process.Start()
	n.client = n.process.Client(api.Admin)

	n.do("run.signal", fields{"id": run, "name": "go"})
	n.awaitRun(run, "waits for the key", func(r api.Run) bool { return r.Held != nil && r.Held.Reason == api.HeldSecretsKey })
	n.wantNotes()

	n.must(os.Rename(key+".old", key))
	n.wantResult(run, "null")
	n.wantNotes(siteFirst + "/7")
}

func TestTrueResultsOutliveTheRunsThatHaveReturnedThem(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startProgram(t, cluster.QuickCuts(t))
	n.do("secret.set", fields{"name": "SITE", "value": siteFirst})
	n.function("link", `
if n == 2:
    valstorm.wait_for("go")
return f"{os.environ['SITE']}/{n}"`, withSite())
	n.function("mail", `note(" ".join([valstorm.call("link", {"n": 0})] + valstorm.call_each("link", [{"n": 1}, {"n": 2}])))`)

	run := n.item("mail", nil)
	n.awaitRun(run, "has one of two calls left", func(r api.Run) bool { return r.Waiting != nil && r.Waiting.Calls == 2 && r.Waiting.CallsLeft == 1 })

	_, err := n.client.CutHistory(wait.Context(t))
	n.must(err)

	var calls []api.Run
	wait.Until(t, "the completed calls are erased", func() bool {
		calls = ask[api.Page[api.Run]](n, "run.list", fields{"called_by": run}).Records
		return len(calls) == 1
	})
	n.checkLog()

	n.process.Kill()
	n.process.Start()
	n.client = n.process.Client(api.Admin)

	n.do("run.signal", fields{"id": calls[0].ID, "name": "go"})
	n.wantResult(run, "null")
	n.wantNotes(fmt.Sprintf("%[1]s/0 %[1]s/1 %[1]s/2", siteFirst))
	n.wantNoSite(run)
}

func TestTheLargestResultsMayContainSecrets(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startSite(t)

	const large = `(os.environ["SITE"] + " ").ljust(n, "x") * (262_142 // n)`
	n.function("step", `
text = valstorm.step("s", lambda: `+strings.Replace(large, "262_142", "262_100", 1)+`)
valstorm.sleep(0)
return len(text.split(os.environ["SITE"])) - 1`, withSite())
	n.function("large", "return "+large, withSite())
	n.function("call", `return len(valstorm.call("large", {"n": n}).split("`+siteMarker[:4]+`")) - 1`)
	n.function("many", `return sum(link["url"][8:12] == "`+siteMarker[:4]+`" for link in valstorm.call_each("link", [{"n": n} for n in range(1000)]))`)

	n.wantResult(n.item("step", 262_100), "1")
	n.wantResult(n.item("step", 29), "9037")
	n.wantResult(n.item("call", 262_142), "1")
	n.wantResult(n.item("call", 29), "9039")
	n.wantResult(n.item("many", nil), "1000")
	n.checkLog()
}
