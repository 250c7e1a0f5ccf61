package cluster_test

import (
	"encoding/json/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
)

// repo is a project on disk, and the Belfry to which a test applies it.
type repo struct {
	t   testing.TB
	p   *cluster.Process
	dir string
}

func newRepo(t testing.TB, p *cluster.Process, files map[string]string) *repo {
	r := &repo{t, p, t.TempDir()}
	for name, text := range files {
		r.write(name, text)
	}
	return r
}

func (r *repo) write(name, text string) {
	r.t.Helper()
	path := filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

func (r *repo) read(name string) string {
	r.t.Helper()
	text, err := os.ReadFile(filepath.Join(r.dir, name))
	if err != nil {
		r.t.Fatal(err)
	}
	return string(text)
}

func (r *repo) edit(name, old, next string) {
	r.t.Helper()
	text := r.read(name)
	if !strings.Contains(text, old) {
		r.t.Fatalf("%s lacks %q:\n%s", name, old, text)
	}
	r.write(name, strings.Replace(text, old, next, 1))
}

// run runs a command that must end with a status, and print each of the texts. A "." stands for the directory.
func (r *repo) run(status int, line string, texts ...string) string {
	r.t.Helper()
	args := strings.Split(line, " ")
	for n, arg := range args {
		if args[n] = strings.ReplaceAll(arg, "␣", " "); arg == "." {
			args[n] = r.dir
		}
	}
	out, errs, got := r.p.Belfry(args...)
	for _, text := range texts {
		if !strings.Contains(out+errs, text) {
			r.t.Fatalf("%s does not print %q:\n%s%s", line, text, out, errs)
		}
	}
	if got != status {
		r.t.Fatalf("%s ends with %d, want %d:\n%s%s", line, got, status, out, errs)
	}
	return out
}

// refuses checks that a command fails and stores nothing.
func (r *repo) refuses(line string, texts ...string) {
	r.t.Helper()
	before := r.all()
	r.run(1, line, append(texts, "nothing was")...)
	if after := r.all(); after != before {
		r.t.Fatalf("%s has changed records:\n%s\nwere\n%s", line, after, before)
	}
}

// all lists the ids and revisions of the records.
func (r *repo) all() (list string) {
	r.t.Helper()
	for _, kind := range []string{"function", "trigger", "rule", "limit", "calendar", "automation"} {
		for _, record := range r.list(kind) {
			list += record["id"].(string) + " " + record["modified_date"].(string) + "\n"
		}
	}
	return list
}

func (r *repo) list(kind string) []map[string]any {
	r.t.Helper()
	var page struct {
		Records []map[string]any `json:"records"`
	}
	raw, err := r.p.Client("admin").Ask(r.t.Context(), kind, "list", map[string]int{"limit": 1000})
	if err == nil {
		err = json.Unmarshal(raw, &page)
	}
	if err != nil {
		r.t.Fatal(err)
	}
	return page.Records
}

// field returns a field of a record in JSON.
func (r *repo) field(kind, name, field string) string {
	r.t.Helper()
	for _, record := range r.list(kind) {
		if record["name"] == name {
			text, _ := json.Marshal(record[field], json.Deterministic(true))
			return string(text)
		}
	}
	r.t.Fatalf("there is no %s %q", kind, name)
	return ""
}

func (r *repo) has(kind, name, field, want string) {
	r.t.Helper()
	if got := r.field(kind, name, field); got != want {
		r.t.Fatalf("%s of the %s %s is %s, want %s", field, kind, name, got, want)
	}
}

const returnsOne = "def execute(current_user, **kwargs):\n    return 1\n"

// inBlock makes the file of a function from the TOML of its table.
func inBlock(lines ...string) string {
	return "# /// script\n# [tool.belfry]\n" + strings.ReplaceAll("# "+strings.Join(lines, "\n"), "\n", "\n# ") + "\n# ///\n" + returnsOne
}

// nightly is a project with a function, its trigger, and a limit.
func nightly(t *testing.T) *repo {
	t.Helper()
	t.Parallel()
	r := newRepo(t, start(cluster.New(t)), map[string]string{
		"belfry.toml": "project = \"shop\"\n\n[[limit]]\nname = \"mail\"\nfunctions = [\"report\"]\nconcurrency = 2 # of the provider\n",
		"report.py":   inBlock(`timeout = "90s"`, "[[tool.belfry.trigger]]", `name = "nightly"`, `cron_schedule = "0 3 1 1 *"`),
	})
	r.run(0, "apply .", "3 created")
	return r
}
