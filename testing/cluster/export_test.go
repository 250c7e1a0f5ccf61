package cluster_test

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func (r *repo) ask(verb, request string) {
	r.t.Helper()
	entity, action, _ := strings.Cut(verb, ".")
	if _, err := r.p.Client("admin").Ask(r.t.Context(), entity, action, jsontext.Value(request)); err != nil {
		r.t.Fatalf("%s %s: %v", verb, request, err)
	}
}

func TestExportBringsAFixBackIntoTheFiles(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	staging := &repo{t, start(cluster.New(t)), r.dir}
	staging.run(0, "apply .")
	r.ask("function.update", `{"id": "report", "timeout": null, "pool": null, "retry": {"max_attempts": 2}, "code": `+string(api.JSON(strings.Replace(r.read("report.py"), "return 1", "return 2", 1)))+`}`)
	r.run(0, "limit update mail --concurrency 5 --name post")
	r.run(0, "trigger pause nightly")
	r.edit("report.py", "0 3", "0 4") // it does not collide with the fix of the code
	r.write("belfry.toml", strings.ReplaceAll(r.read("belfry.toml"), "\n", "\r\n"))
	r.run(0, "export .", "2 files written", "paused manually")
	r.run(0, "export .", "0 files written")
	for name, want := range map[string]string{
		"belfry.toml": "project = \"shop\"\r\n\r\n[[limit]]\r\nname = \"post\"\r\nfunctions = [\"report\"]\r\nconcurrency = 5 # of the provider\r\nwas = \"mail\"\r\n",
		"report.py": strings.Replace(inBlock(`retry = { max_attempts = 2, backoff = "10s", multiplier = 2, max_backoff = "10m" }`,
			"[[tool.belfry.trigger]]", `name = "nightly"`, `cron_schedule = "0 4 1 1 *"`), "return 1", "return 2", 1),
	} {
		if got := r.read(name); got != want {
			t.Errorf("%s is\n%q\nwant\n%q", name, got, want)
		}
	}
	for _, to := range []*repo{r, staging} {
		if out := to.run(0, "apply .", "3 updated"); strings.Contains(out, "note:") {
			t.Errorf("apply warns:\n%s", out)
		}
		to.has("function", "report", "changed_by_hand", "null")
		to.has("limit", "post", "concurrency", "5")
		to.run(0, "function run report --wait", "2")
	}
	r.has("trigger", "nightly", "active", "false")
	staging.has("trigger", "nightly", "active", "true")

	r.run(0, "limit update post --concurrency 6")
	r.edit("belfry.toml", "= 5", "= 7")
	r.refuses("export .", "belfry.toml:6: conflict")
	if r.run(0, "export . --overwrite"); !strings.Contains(r.read("belfry.toml"), "concurrency = 6") {
		t.Error("the change by hand is not in the file")
	}
}

// settings describes all records without their ids and dates.
func (r *repo) settings() (lines []string) {
	id := regexp.MustCompile(`"id":"(fun|aut|cal)_\w+",`)
	for _, kind := range api.Ownable() {
		raw, err := r.p.Client("admin").Ask(r.t.Context(), string(kind), "list", struct{}{})
		var page api.Page[api.Fields]
		if err = cmp.Or(err, json.Unmarshal(raw, &page)); err != nil {
			r.t.Fatal(err)
		}
		for _, fields := range page.Records {
			raw, err := r.p.Client("admin").Ask(r.t.Context(), string(kind), "get", api.Fields{"id": fields["id"]}) // a list lacks files
			if err = cmp.Or(err, json.Unmarshal(raw, &fields)); err != nil {
				r.t.Fatal(err)
			}
			maps.DeleteFunc(fields, func(name string, _ jsontext.Value) bool { return !slices.Contains(api.Settable(kind), name) })
			lines = append(lines, id.ReplaceAllString(string(api.JSON(fields)), ""))
		}
	}
	slices.Sort(lines)
	return lines
}

func TestAnExportGivesTheSameFields(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	copied := &repo{t, start(cluster.New(t)), filepath.Join(t.TempDir(), "new")}
	for _, to := range []*repo{r, copied} {
		to.run(0, "user create --id ann --name Ann")
	}
	code := string(api.JSON(returnsOne))
	for _, request := range []string{
		`function.create {"name": "Send ../ it", "code": ` + code + `, "env": ["A"], "description": "a\n\"b\" \\ '\u007f", "files": {"lib/a.py": "A = 1", "lib/b.txt": ""}}`,
		`function.create {"name": "send it", "code": ` + code + `, "isolation": "shared", "slots": 200, "files": {"lib/a.py": "A = 2"}}`,
		`function.create {"name": "报告", "code": ` + string(api.JSON("# /// script\n# dependencies = [\"only-a-comment\"]\n# ///\n"+returnsOne)) + `}`,
		`calendar.create {"name": "office", "closed": ["sun"], "dates": ["2099-12-25"]}`,
		`automation.create {"name": "flow", "steps": [{"name": "a", "function": "report", "data": {"x": null}, "continue_on_error": true, "retry": {"max_attempts": 2}},
			{"name": "b", "wait": {"for": "{{ data.days }}d"}}, {"name": "c", "wait": {"signal": ["ok"], "timeout": "1h", "by": ["ann"]}}]}`,
		`trigger.create {"name": "twice", "cron_schedule": "0 9 1 1 *", "automation": "flow", "running_user": "ann", "active": false, "calendar": "office", "on_closed": "next",
			"time_zone": "Asia/Tokyo", "starts_at": "2098-01-01T00:00:00", "data": {"z": 1.0, "a": [1e5, 12345678901234567890123]}}`,
		`trigger.create {"name": "twice", "cron_schedule": "@every 1000h", "function": "send it", "jitter": "1m", "data": {"z": 1.0, "a b": {"": [0.5, "it's \"so\""]}}}`,
		`rule.create {"name": "empty data", "subject": ["a.b", "c.*"], "function": "report", "data": {}, "key": "k/{{ event.id }}", "again": "replace", "cancel_on": [{"subject": "d.e", "holds": "0s"}]}`,
		`rule.create {"name": "no data", "subject": "a.b", "function": "报告", "when": "event.x == \"1\"", "one_at_a_time": true}`,
	} {
		verb, body, _ := strings.Cut(request, " ")
		r.ask(verb, body)
	}
	want := r.settings()
	(&repo{t, r.p, copied.dir}).run(0, "export .")
	copied.run(0, "apply .")
	if got := copied.settings(); !slices.Equal(got, want) {
		t.Errorf("the copy has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	r.run(0, "export . --all")
	r.run(0, "apply .", "9 adopted, 3 unchanged")
	if got := r.settings(); !slices.Equal(got, want) {
		t.Errorf("after the adoption it has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestExportRefusesDataWithASecret(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.ask("secret.set", `{"name": "TOKEN", "value": "tok-4711-0815"}`)
	r.run(0, `trigger update nightly --data {"key":"tok-4711-0815"}`)

	r.run(1, "export .", "nothing was written", `the data of the trigger "nightly"`)
}

func TestExportNamesAgainAfterAManualChangeOfTheKey(t *testing.T) {
	setting.Long(t)
	r := shop(t)
	r.manifest("[[rule]]\nname = 'paid'\nsubject = 'paid'\nfunction = 'bill'")
	r.run(0, "apply .")
	r.run(0, "rule update paid --key k --again replace")
	r.run(0, "export .")

	r.run(0, "apply .")
	r.run(0, "rule delete paid")
	r.run(0, "apply .", "1 created")
}

func TestExportWritesNoHiddenFile(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newRepo(t, start(cluster.New(t)), nil)
	r.ask("function.create", `{"name": "a", "code": `+string(api.JSON(returnsOne))+`, "applied": {"project": "x", "file": ".venv/a.py"}}`)
	r.run(0, "export .", "wrote a.py")
	r.ask("function.create", `{"name": "b", "code": `+string(api.JSON(returnsOne))+`, "files": {".git/config": "x"}}`)
	r.refuses("export . --all", ".git/config")
	if entries, _ := os.ReadDir(r.dir); len(entries) != 2 {
		t.Errorf("the directory has %v", entries)
	}
}

func TestExportOfAllLeavesOtherBelfrysAlone(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	other := &repo{t, start(cluster.New(t)), r.dir}
	r.run(0, "trigger create --name spare --cron @yearly --function report")
	r.run(0, "export . --all")
	r.run(0, "apply .")
	other.run(0, "apply .")
	id := other.field("trigger", "spare", "id")
	r.run(0, "trigger pause spare")
	r.ask("trigger.create", `{"name": "spare", "cron_schedule": "@monthly", "function": "report", "active": false}`)
	r.run(0, "export . --all", "paused manually")
	if text := r.read("belfry.toml"); strings.Contains(text, "active") || strings.Contains(text, "running_user") {
		t.Errorf("belfry.toml is\n%s", text)
	}
	other.run(0, "apply .", "1 created, 4 unchanged")
	other.run(0, "trigger get "+strings.Trim(id, `"`), "@yearly")
	r.run(0, "apply .", "1 adopted")
}

func TestExportSaysWhatFilesCannotHold(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.run(0, "limit pause mail")
	r.run(0, "user create --id gone --name Gone")
	r.ask("trigger.create", `{"name": "orphan", "cron_schedule": "@yearly", "function": "report", "running_user": "gone", "active": false}`)
	r.run(0, "user delete gone")
	r.run(0, "trigger pause nightly --until +1h")
	r.ask("function.create", `{"name": "plain", "code": `+string(api.JSON(returnsOne))+`}`)
	fresh := newRepo(t, r.p, nil)
	fresh.run(0, "export .", `"mail" has pauses`, `"nightly" is paused until`)
	fresh.run(0, "apply .", "2 adopted")
	r.run(0, "user create --id ann --name Ann")
	r.ask("function.create", `{"name": "json", "code": `+string(api.JSON(returnsOne))+`}`)
	ofAnn := newRepo(t, r.p, nil)
	if ofAnn.run(0, "--user ann export .", "json_function.py"); !strings.Contains(ofAnn.read("report.py"), `running_user = "admin"`) {
		t.Errorf("an apply by ann would change who runs the trigger:\n%s", ofAnn.read("report.py"))
	}

	fresh.write("notes.txt", "mine")
	fresh.ask("function.update", `{"id": "plain", "files": {"notes.txt": "theirs"}, "code": `+string(api.JSON(inBlock("")+"# fixed\n"))+`}`)
	if fresh.run(0, "export .", "wrote plain.py", "are left out"); fresh.read("notes.txt") != "mine" {
		t.Error("export has replaced a file that is not the function's")
	}
	fresh.run(0, "apply .", "kept: files")
	fresh.write("edited.txt", inBlock(`timeout = "1s"`))
	fresh.run(0, "function update plain --file "+filepath.Join(fresh.dir, "edited.txt"), "only belfry apply reads them")
}

func TestAProjectLeavesSchedulesWithAKeyAlone(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.ask("trigger.create", `{"key": "customer/42", "name": "weekly", "function": "report", "cron_schedule": "0 3 1 1 *"}`)
	r.run(0, "export . --all", "0 files written", "the schedules with a key are left out")

	r.edit("report.py", `name = "nightly"`, `name = "weekly"`)
	r.run(0, "apply . --prune", "1 created")
	r.run(0, "trigger count --name weekly", "2")
}
