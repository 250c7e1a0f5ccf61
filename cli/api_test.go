package cli

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// belfry api lists, completes and sends every operation of the table. So a new operation needs no command of its own.
func TestEveryVerbHasACommand(t *testing.T) {
	setting.Long(t)
	b := startBelfry(t)
	b.onRequest = func(operation string, _ []byte) string { return `{"from":"` + operation + `"}` }

	_, table, _ := run(t, "api")
	table = strings.Join(strings.Fields(table), " ")
	_, asJSON, _ := run(t, "api", "-o", "json")
	_, completions, _ := run(t, "api", "-o", "json", cmdkit.CompleteFlag)

	for _, o := range api.Operations() {
		if !strings.Contains(table, o.Name+" "+o.Role+" "+o.Doc) || !strings.Contains(asJSON, `{"name":"`+o.Name+`","role":"`+o.Role+`"`) {
			t.Errorf("belfry api does not list %s", o.Name)
		}
		if !slices.Contains(strings.Fields(completions), o.Name) {
			t.Errorf("belfry api does not complete %s", o.Name)
		}

		status, out, errs := run(t, "api", o.Name)
		if status != cmdkit.ExitDone || out != `{"from":"`+o.Name+"\"}\n" {
			t.Errorf("%s: got status %d, output %q, standard error %q, want its response", o.Name, status, out, errs)
		}
	}
}

// belfry api replaces no command: those in testdata/commands.list stay. A new command needs no entry there.
func TestDedicatedCommandsStay(t *testing.T) {
	list, err := os.ReadFile("testdata/commands.list")
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(list)) {
		group, names, _ := strings.Cut(line, ":")
		_, offered, _ := run(t, append(strings.Fields(group)[1:], cmdkit.CompleteFlag)...)

		for name := range strings.FieldsSeq(names) {
			if !slices.Contains(strings.Fields(offered), name) {
				t.Errorf("the command %s %s is missing", group, name)
			}
		}
	}
}

func TestAPIReadsFilesAsPeopleSaveThem(t *testing.T) {
	b := startBelfry(t)
	path := filepath.Join(t.TempDir(), "my request.json")

	for encoding, content := range map[string]string{
		"UTF-8 with a byte order mark": "\xef\xbb\xbf{\r\n\"id\": \"é\"\r\n}\r\n",
		"UTF-16":                       "\xff\xfe{\x00\"\x00i\x00d\x00\"\x00:\x00\"\x00\xe9\x00\"\x00}\x00",
	} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}

		for _, argument := range []string{"@" + path, "-", "@-"} {
			var errs strings.Builder
			status := mainOnTestDay(t, []string{"api", "item.get", argument}, strings.NewReader(content), io.Discard, &errs)

			requests := b.takeRequests()
			if status != cmdkit.ExitDone || !slices.Equal(requests, []string{`admin item.get {"id":"é"}`}) {
				t.Errorf("%s from %s: got status %d, requests %q, standard error %q", encoding, argument, status, requests, &errs)
			}
		}
	}
}
