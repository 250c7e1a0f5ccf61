package crontab_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/belfryhq/belfry/cli/project/crontab"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/command/cron"
)

// record calls each function, and prints what it would give to the shell. Each secret has the value hunter2.
const record = `
import json, os, re, subprocess, sys
calls = []
subprocess.run = lambda args, input, env, **_: calls.append([args[2], input.decode(), env["A"]])
for code in json.load(sys.stdin.buffer):
    os.environ.update(dict.fromkeys(re.findall(r"\w+_SECRET\w*", code), "hunter2"))
    module = {}
    exec(code, module)
    module["execute"](None)
json.dump(calls, sys.stdout)
`

func randomText(r *rand.Rand, pieces ...string) string {
	var b strings.Builder
	for range r.IntN(8) {
		b.WriteString(pieces[r.IntN(len(pieces))])
	}
	return b.String()
}

// Any command, input and variable arrives unchanged through the Python of its file.
func TestTextStaysText(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	text := func() string {
		return "x" + randomText(r, `"`, `'`, `"""`, `\\`, `\"`, `\n`, "%", "\t", " ", "#", "# ///", "{a}", "$B", "ä", "😀", "\u2028", "\u0085", "\x7f", "\x1b", "\f", " https://ann:hunter2@x/") + "x"
	}
	var codes []string
	var want [][3]string
	for range 300 {
		command, input, value := text(), text()+"\n"+text()+"\n", strings.ReplaceAll(text(), "hunter2@", "")
		written := strings.NewReplacer("%", `\%`, "\n", "%").Replace(command + "\n" + strings.TrimSuffix(input, "\n"))
		code := read(t, "A = "+value, "#"+text(), "@daily "+written).Jobs[0].Code
		if block, err := script.Parse(code); err != nil || !block.Belfry || strings.Contains(code, "hunter2") {
			t.Fatalf("the block is wrong (%v), or the file has the password:\n%s", err, code)
		}
		codes, want = append(codes, code), append(want, [3]string{command, input, value})
	}
	in, _ := json.Marshal(codes) // texts always have JSON
	python := exec.CommandContext(t.Context(), "python3", "-c", record)
	python.Stdin = bytes.NewReader(in)
	python.Dir = t.TempDir()
	out, err := python.CombinedOutput()
	var got [][3]string
	if err != nil || json.Unmarshal(out, &got) != nil || len(got) != len(want) {
		t.Fatalf("%v: %s", err, out)
	}
	for n := range want {
		if got[n] != want[n] {
			t.Fatalf("got %q, want %q from\n%s", got[n], want[n], codes[n])
		}
	}
}

func TestACommandRunsInTheHomeOfItsUser(t *testing.T) {
	homes := t.TempDir()
	if err := os.Mkdir(filepath.Join(homes, "ann"), 0o700); err != nil {
		t.Fatal(err)
	}
	o := options()
	o.System = true
	o.HomeOf = func(user string) string { return filepath.Join(homes, user) }

	for written, succeeds := range map[string]bool{
		"ann date > ~/a && date > b && test -f ~/b":       true,
		"ann (sleep 0.1; false) >/dev/null 2>&1 & # late": false,
		"ann true &":      true,
		"ann false # a &": false,
		"gone date":       true,
		"gone date > ~/a": false,
	} {
		imported, err := crontab.Read("@daily "+written, o)
		if err != nil {
			t.Fatal(err)
		}

		python := exec.CommandContext(t.Context(), "python3", "-c", imported.Jobs[0].Code+"execute(None)")
		python.Dir = t.TempDir()
		if out, err := python.CombinedOutput(); (err == nil) != succeeds {
			t.Errorf("%s: got %v: %s", written, err, out)
		}
	}

	if _, err := os.Stat(filepath.Join(homes, "ann", "a")); err != nil {
		t.Error(err)
	}
}

// Any text is refused in one line, or becomes files with valid names, blocks and schedules.
func FuzzRead(f *testing.F) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 300 {
		f.Add(randomText(r, "\n@daily a", "\n*/99 ~ 1 * 6-0 ", "\nHOME=", "\nA_KEY=", "\n#", "* ", "''", `"`, `\`, "%", " sh -c '", ">", " /a/", "~/", " -u a:", "--token=", "&", "ä"))
	}
	name := regexp.MustCompile(`^[a-z0-9][a-z0-9-]*\.py$`)
	f.Fuzz(func(t *testing.T, content string) {
		if !utf8.ValidString(content) {
			return
		}
		imported, err := crontab.Read(content, options())
		if err != nil && (!strings.HasPrefix(err.Error(), "tab") || strings.Contains(err.Error(), "\n")) {
			t.Fatalf("the error is %q", err)
		}
		seen := map[string]bool{}
		for _, job := range imported.Jobs {
			block, err := script.Parse(job.Code)
			if _, wrong := cron.Parse(job.Schedule); err != nil || !block.Belfry || wrong != nil && job.Schedule != "" || seen[job.File] || !name.MatchString(job.File) {
				t.Fatalf("%s is invalid (%v, %v):\n%s", job.File, err, wrong, job.Code)
			}
			seen[job.File] = true
		}
	})
}
