package libraries_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/testing/wait"
)

// The runs of each job: a cold one, a warm one, one that fails, and one after the failure.
var inputs = []input{{n: 1}, {n: 2}, {n: 3, fail: true}, {n: 4}}

// leavesProcesses keeps a pool of processes. No process outlives its run, so its worker need not stay warm.
const leavesProcesses = "joblib"

// Each job of testdata/jobs gives the same values, errors and output in Belfry as in a plain script.
func TestLibrariesWorkAsInAScript(t *testing.T) {
	begin(t)
	db := startPostgres(t)
	mocks := startVendors(t)
	variables := func(database string) map[string]string {
		all := mocks.variables()
		all["DATABASE_URL"] = db.database(database)
		all["REDIS_URL"] = startRedis(t)
		return all
	}

	scripts := &scripts{variables: variables("script")}
	warm := startWorkers(t, interpreter(t), variables("warm"))
	shared := startWorkers(t, interpreter(t), variables("shared"))

	t.Run("warm", func(t *testing.T) {
		for _, library := range libraries(t) {
			t.Run(library, func(t *testing.T) {
				t.Parallel()
				playAlone(t, warm, library, scripts.results(t, library))
			})
		}
	})
	t.Run("shared", func(t *testing.T) { playTogether(t, shared, scripts) })
}

func libraries(t *testing.T) (names []string) {
	t.Helper()
	files, _ := filepath.Glob("testdata/jobs/*.py")
	if len(files) == 0 {
		t.Fatal("testdata/jobs has no jobs")
	}

	for _, file := range files {
		names = append(names, strings.TrimSuffix(filepath.Base(file), ".py"))
	}
	return names
}

func playAlone(t *testing.T, w workers, library string, want []result) {
	f := w.function(library, job(t, library))
	var got []result
	for i, in := range inputs {
		got = append(got, f.run(t, in))
		expectAsScript(t, in, got[i], want[i])
	}

	if library != leavesProcesses {
		expectSameWorker(t, got[0], got[1])
	}
	if got[3].PID == got[1].PID {
		t.Error("the run after the failure has the same worker, want a new one")
	}
}

// playTogether lets all jobs take turns in one worker. One failure retires it for all, so only psycopg fails.
func playTogether(t *testing.T, w workers, scripts *scripts) {
	all := slices.DeleteFunc(libraries(t), func(library string) bool { return library == leavesProcesses })
	var last result
	for i, in := range inputs {
		round := all
		if in.fail {
			round = []string{"psycopg"}
		}

		for _, library := range round {
			t.Run(library, func(t *testing.T) {
				f := w.function(library, job(t, library))
				f.spec.Shared = true
				// All libraries together take 440 MiB and 32 threads on two cores, and their thread pools grow with the cores.
				f.spec.MemoryLimit = 2 << 30
				f.spec.ProcessLimit = 1024

				got := f.run(t, in)
				expectAsScript(t, in, got, scripts.results(t, library)[i])
				if last.PID != 0 && !in.fail {
					expectSameWorker(t, last, got)
				}
				last = got
			})
		}
	}
}

func expectAsScript(t *testing.T, in input, got, want result) {
	t.Helper()
	if !reflect.DeepEqual(got.Value, want.Value) || got.Error != want.Error {
		t.Errorf("run %d gives %v and the error %q; the script gives %v and %q", in.n, got.Value, got.Error, want.Value, want.Error)
	}
	if !in.fail && !slices.Equal(stableLines(got.output), stableLines(want.output)) {
		t.Errorf("run %d prints %q; the script prints %q", in.n, got.output, want.output)
	}
}

// stableLines removes what depends on timing: the order of stdout and stderr, and a notice that matplotlib prints after 5 s.
func stableLines(output []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(output)), func(line string) bool {
		return strings.Contains(line, "Matplotlib is building the font cache")
	})
}

// scripts runs each job as a plain script, once.
type scripts struct {
	variables map[string]string
	known     sync.Map // []result by library
}

// results has one result for each of inputs. The failure ends the script, so it starts again for the last run.
func (s *scripts) results(t *testing.T, library string) []result {
	t.Helper()
	if known, ok := s.known.Load(library); ok {
		return known.([]result)
	}

	file := filepath.Join(t.TempDir(), "script.py")
	must(t, os.WriteFile(file, []byte(job(t, library)+read(t, "testdata/as_script.py")), 0o600))

	results := append(s.run(t, file, inputs[:3]), s.run(t, file, inputs[3:])...)
	s.known.Store(library, results)
	return results
}

func (s *scripts) run(t *testing.T, file string, runs []input) (results []result) {
	t.Helper()
	cmd := exec.CommandContext(wait.Context(t), interpreter(t), "-u", file)
	cmd.Dir = filepath.Dir(file)
	cmd.Env = []string{"PATH=/usr/bin:/bin", "LANG=C.UTF-8", "TZ=UTC", "HOME=" + cmd.Dir, "TMPDIR=" + cmd.Dir}
	for name, value := range s.variables {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	for _, in := range runs {
		cmd.Args = append(cmd.Args, in.String())
	}
	out, err := cmd.CombinedOutput()

	var r result
	for line := range strings.SplitSeq(string(out), "\n") {
		_, report, ended := strings.Cut(line, "run ended: ")
		if !ended {
			r.output = append(r.output, line[strings.LastIndex(line, "\r")+1:]) // as a terminal shows it
			continue
		}

		must(t, json.Unmarshal([]byte(report), &r))
		results = append(results, r)
		r = result{}
	}

	if len(results) != len(runs) {
		t.Fatalf("the script ended after %d of %d runs: %v\n%s", len(results), len(runs), err, out)
	}
	return results
}
