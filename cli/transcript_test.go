package cli

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

// TestTranscripts runs the commands in testdata/*.txt over NATS and HTTP, and compares their requests and output with the file:
//
//	$ belfry item cancel greet      a command; it may have single quotes and < FILE
//	> admin item.cancel {"id":…}    a request: the user, the verb, the body, and the request id if the caller gave one
//	ID  NAME …                      standard output
//	! belfry: …                     standard error
//	= 1                             the exit status, unless it is 0
//
// go test ./cli -update writes the current output to the files. Check the changes.
func TestTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no transcripts in testdata: %v", err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".txt")
		t.Run(name+"/nats", func(t *testing.T) { playTranscript(t, startBelfry(t), file, *update) })
		t.Run(name+"/http", func(t *testing.T) {
			setting.Long(t)
			playTranscript(t, startBelfryOverHTTP(t), file, false)
		})
	}
}

// playTranscript runs the commands of a file, and compares or rewrites it.
func playTranscript(t *testing.T, b *fakeBelfry, file string, rewrite bool) {
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	for line := range strings.Lines(string(want)) {
		if command, ok := strings.CutPrefix(line, "$ belfry"); ok {
			got.WriteString(line)
			got.WriteString(transcribe(t, b, words(command)))
		} else if strings.HasPrefix(line, "#") {
			got.WriteString(line)
		}
	}
	if rewrite {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got.String() != string(want) {
		t.Errorf("the output differs from %s. If that is right, run go test ./cli -update\n%s", file, difference(string(want), got.String()))
	}
}

var update = flag.Bool("update", false, "update the transcripts and the reference of the manual")

// transcribe runs a command, and returns its requests and output as they are in a transcript.
func transcribe(t *testing.T, b *fakeBelfry, args []string) string {
	t.Helper()
	b.takeRequests()
	var in, out, errs bytes.Buffer
	if n := len(args); n >= 2 && args[n-2] == "<" {
		text, err := os.ReadFile(args[n-1])
		if err != nil {
			t.Fatal(err)
		}
		in.Write(text)
		args = args[:n-2]
	}
	status := mainOnTestDay(t, args, &in, &out, &errs)

	requests := b.takeRequests()
	if strings.HasPrefix(b.url, "http") && strings.Contains(errs.String(), "there is no verification") {
		requests = slices.Compact(requests) // the client asks again, since a load balancer may choose another node
	}

	var text strings.Builder
	for _, request := range requests {
		fmt.Fprintln(&text, ">", request)
	}
	text.Write(out.Bytes())
	for line := range strings.Lines(strings.ReplaceAll(errs.String(), b.url, "nats://HERE")) {
		fmt.Fprint(&text, "! ", line)
	}
	if status != 0 {
		fmt.Fprintln(&text, "=", status)
	}
	text.WriteString("\n")
	return text.String()
}

// words splits a command line like a shell. It knows single quotes.
func words(line string) []string {
	var all []string
	word, quoted, started := "", false, false
	for _, r := range strings.TrimSpace(line) + " " {
		switch {
		case r == '\'':
			quoted, started = !quoted, true
		case r == ' ' && !quoted:
			if started {
				all = append(all, word)
			}
			word, started = "", false
		default:
			word, started = word+string(r), true
		}
	}
	return all
}

// difference shows the first line that differs.
func difference(want, got string) string {
	w, g := strings.Split(want, "\n"), strings.Split(got, "\n")
	for i := range min(len(w), len(g)) {
		if w[i] != g[i] {
			return fmt.Sprintf("line %d\nwant %q\ngot  %q", i+1, w[i], g[i])
		}
	}
	return fmt.Sprintf("want %d lines, got %d", len(w), len(g))
}
