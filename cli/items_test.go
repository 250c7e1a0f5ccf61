package cli

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// store answers item.create_many like Belfry, except for requests that must fail.
type store struct {
	t        *testing.T
	items    map[string]bool // the ids of stored items
	requests int
	fails    func(request int) bool // whether the n-th request fails, counted from 1
}

func (s *store) reply(verb string, request []byte) string {
	s.requests++
	if s.fails(s.requests) {
		return `{"error":{"code":"internal","message":"a defect"}}`
	}
	var in struct{ Items []api.Meta }
	if err := json.Unmarshal(request, &in, json.MatchCaseInsensitiveNames(true)); err != nil || verb != "item.create_many" {
		s.t.Errorf("%s: %v", verb, err)
	}
	answer := api.ItemResults{}
	for n, i := range in.Items {
		if s.items[i.ID] {
			answer.Existing = append(answer.Existing, n)
		}
		s.items[i.ID] = true
	}
	results := bytes.Repeat([]byte(`{"status":"Queued"},`), len(in.Items))
	existing, _ := json.Marshal(answer.Existing)
	return fmt.Sprintf(`{"results":[%s],"existing":%s}`, results[:len(results)-1], jsontext.Value(existing))
}

// If one request of item create-many fails, the others still store their items. The same command then stores only the
// missing ones.
func TestCreateManyAfterAFailedRequest(t *testing.T) {
	b := startBelfry(t)
	b.hasNoItems = true
	file := filepath.Join(t.TempDir(), "leads.csv")
	text := "name,function\n"
	for n := range 3500 {
		text += fmt.Sprintf("lead %d,hello\n", n)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s := &store{t: t, items: map[string]bool{}}
	b.onRequest = s.reply
	for _, c := range []struct {
		name     string
		fails    func(request int) bool
		status   int
		message  string
		requests int
		failed   int // items in failed requests, which are not printed
	}{
		{"the second request fails", func(request int) bool { return request == 2 }, cmdkit.ExitFailed, "stored 2500 items, 1000 failed (line 1002: internal: a defect): run the same command again", 4, 1000},
		{"no request fails", func(int) bool { return false }, cmdkit.ExitDone, "stored 1000 items, 2500 stored before", 4, 0},
		{"all requests fail", func(int) bool { return true }, cmdkit.ExitFailed, "stored 0 items, 3500 failed", 3, 3500},
	} {
		s.requests, s.fails = 0, c.fails
		status, out, errs := run(t, "item", "create-many", file)
		if status != c.status || !strings.Contains(errs, c.message) || strings.Count(errs, "\n") != 1 || s.requests != c.requests {
			t.Errorf("%s: got status %d after %d requests, standard error %q, want %d after %d, %q", c.name, status, s.requests, errs, c.status, c.requests, c.message)
		}
		if rows := strings.Count(out, "\n") - strings.Count(out, "LINE"); rows != 3500-c.failed {
			t.Errorf("%s: %d items are printed, want %d", c.name, rows, 3500-c.failed)
		}
	}
	if len(s.items) != 3500 {
		t.Errorf("%d items are stored, want 3500", len(s.items))
	}
}

// Items that time out are sent again in small groups. If that does not help, the command can be repeated: nothing in the
// file has to be corrected.
func TestCreateManySendsItemsThatTimedOutAgain(t *testing.T) {
	b := startBelfry(t)
	b.hasNoItems = true
	file := filepath.Join(t.TempDir(), "leads.csv")
	if err := os.WriteFile(file, []byte("name,function\n"+strings.Repeat("lead,hello\n", 1000)), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name     string
		settles  int // items in one request; the others time out
		status   int
		message  string
		requests int
	}{
		{"each request settles 300 items", 300, cmdkit.ExitDone, "stored 0 items, 1000 already run: to store", 8},
		{"no request settles an item", 0, cmdkit.ExitFailed, "stored 0 items, 1000 failed (line 2: timeout: too slow): run the same command again", 2},
	} {
		requests := 0
		b.onRequest = func(_ string, request []byte) string {
			requests++
			var in api.ItemsInput
			if err := json.Unmarshal(request, &in); err != nil {
				t.Error(err)
			}
			results, existing := make([]string, len(in.Items)), make([]int, len(in.Items))
			for n := range in.Items {
				results[n], existing[n] = `{"status":"Completed"}`, n
				if n >= c.settles {
					results[n] = `{"error":{"code":"timeout","message":"too slow"}}`
				}
			}
			places, _ := json.Marshal(existing)
			return fmt.Sprintf(`{"results":[%s],"existing":%s}`, strings.Join(results, ","), places)
		}
		status, _, errs := run(t, "item", "create-many", file)
		if status != c.status || !strings.Contains(errs, c.message) || requests != c.requests {
			t.Errorf("%s: got status %d after %d requests, %q, want %d after %d, %q", c.name, status, requests, errs, c.status, c.requests, c.message)
		}
	}
}

// An item that no request has room for is refused like any other. Those around it are stored.
func TestCreateManyRefusesAnItemThatIsTooLarge(t *testing.T) {
	b := startBelfry(t)
	b.hasNoItems = true
	file := filepath.Join(t.TempDir(), "leads.csv")
	if err := os.WriteFile(file, []byte("name,data.text\na,\nb,"+strings.Repeat("x", 2<<20)+"\nc,\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.onRequest = func(string, []byte) string { return `{"results":[{"status":"Queued"}]}` }
	status, out, errs := run(t, "item", "create-many", file)
	if status != cmdkit.ExitFailed || !strings.Contains(errs, "stored 2 items, 1 refused: correct those") {
		t.Errorf("got status %d, %q, want one refused item", status, errs)
	}
	if !strings.Contains(out, "  b  -  too_large: the item has 2097") || !strings.Contains(out, "its data may have 262144") {
		t.Errorf("the table does not name the item and the limit:\n%s", out)
	}
}

// Items that were there before are counted by what has become of them. None of them is a failure.
func TestCreateManyCountsWhatWasThereBefore(t *testing.T) {
	b := startBelfry(t)
	b.hasNoItems = true
	file := filepath.Join(t.TempDir(), "leads.csv")
	if err := os.WriteFile(file, []byte("name,function\na,f\nb,f\nc,f\nd,f\ne,f\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.onRequest = func(string, []byte) string {
		return `{"results":[{"status":"Queued"},{"status":"Queued"},{"status":"Completed"},{"status":"Failed"},` +
			`{"error":{"code":"already_exists","message":"canceled"}}],"existing":[1,2,3,4]}`
	}
	status, out, errs := run(t, "item", "create-many", file)
	if want := "stored 1 item, 1 stored before, 2 already run, 1 canceled before: to store the file once more, add --request-id"; status != cmdkit.ExitDone || !strings.Contains(errs, want) {
		t.Errorf("got status %d, %q, want %d, %q", status, errs, cmdkit.ExitDone, want)
	}
	if !strings.Contains(out, "it was stored before and then canceled") {
		t.Errorf("the table does not name the canceled item:\n%s", out)
	}
}

// item create says that the item of its --id has already run.
func TestCreateOfAnItemThatHasRun(t *testing.T) {
	b := startBelfry(t)
	for answer, want := range map[string]string{
		"Queued": "", "Completed": "has already run", "Failed": "has already run",
	} {
		b.onRequest = func(string, []byte) string { return `{"id":"sci_0000000000000001","status":"` + answer + `"}` }
		status, _, errs := run(t, "item", "create", "--id", "sci_0000000000000001", "--name", "i", "--in", "1h", "--function", "f")
		if status != cmdkit.ExitDone || !strings.Contains(errs, want) || want == "" && errs != "" {
			t.Errorf("%s: got status %d, %q, want %d, %q", answer, status, errs, cmdkit.ExitDone, want)
		}
	}
}

// In a terminal, run retry-many repeats only the runs that it has counted before its question.
func TestRetryManyRepeatsWhatItHasCounted(t *testing.T) {
	b := startBelfry(t)
	var out, errs bytes.Buffer
	term := &terminal.Terminal{In: strings.NewReader("y\n"), Out: &out, Errs: &errs, IsTerminal: func(any) bool { return true }}
	execute(t.Context(), term, words("belfry run retry-many --name greet"))
	requests := b.takeRequests()
	if len(requests) < 2 || strings.Contains(requests[0], `"seq"`) || !strings.Contains(requests[1], `{"name":"greet","seq":4711}`) {
		t.Errorf("the requests are %v, want a dry run, then one with its seq", requests)
	}
}

// In a terminal, item cancel-many asks before it cancels. Any answer but yes cancels nothing.
func TestCancelManyAsksFirst(t *testing.T) {
	b := startBelfry(t)
	for answer, want := range map[string]int{ // the number of requests
		"y\n": 3, "Yes\n": 3, "\n": 1, "n\n": 1, "": 1,
	} {
		b.takeRequests()
		var out, errs bytes.Buffer
		in := strings.NewReader(answer)
		term := &terminal.Terminal{In: in, Out: &out, Errs: &errs, IsTerminal: func(stream any) bool { return stream == in }}
		status := cmdkit.Report(term, execute(t.Context(), term, words("belfry item cancel-many --name greet")))
		requests := b.takeRequests()
		if len(requests) != want || !strings.Contains(requests[0], `"dry_run":true`) || !strings.Contains(errs.String(), "cancel 5 items? [y/N]") || (status == cmdkit.ExitDone) != (want > 1) {
			t.Errorf("answer %q: got status %d, standard error %q, requests %v, want %d requests", answer, status, &errs, requests, want)
		}
	}
}
