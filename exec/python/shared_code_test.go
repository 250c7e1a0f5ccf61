package python_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// shop is a package with a relative import, a folder without __init__.py, and data.
func shop() map[string]string {
	return map[string]string{
		"shop/__init__.py":    "from .texts import greet\n",
		"shop/texts.py":       "\ufefffrom importlib.resources import files\r\ndef greet(n):\r\n    return (files('shop') / 'greeting.txt').read_text() + str(1 // n)\r\n",
		"shop/greeting.txt":   "Grüße ",
		"shop/more/prices.py": "TEA = 3\n",
		"worker.py":           "OWN = True\n", // the shim has a file of this name
	}
}

func withFiles(t *testing.T, code string, files map[string]string) *testRun {
	j := job(t, code)
	j.Files = wire.FilesOf(files)
	return j
}

func inEachLevel(t *testing.T, test func(*testing.T, *python.Runtime)) {
	probe := borrow(t)
	for _, level := range []python.Level{python.LevelNone, python.LevelProcess, python.LevelRestricted, python.LevelIsolated} {
		if offers(probe, level) {
			t.Run(string(level), func(t *testing.T) { test(t, open(t, python.Config{Sandbox: level})) })
		}
	}
}

func TestFilesInEachSandbox(t *testing.T) {
	setting.Long(t)
	inEachLevel(t, func(t *testing.T, r *python.Runtime) {
		t.Run("the code imports them and stays warm", func(t *testing.T) {
			j := withFiles(t, "import pathlib, shop, worker\nruns = []\n"+execute(`from shop.more import prices
runs.append(1)
return [shop.greet(1), prices.TEA, worker.OWN, (pathlib.Path(__file__).parent / 'shop/greeting.txt').read_text(), len(runs)]`), shop())
			for n := 1; n <= 3; n++ {
				var got []any
				if completed(t, r, j, &got); fmt.Sprint(got) != fmt.Sprintf("[Grüße 1 3 true Grüße  %d]", n) {
					t.Errorf("run %d: got %v", n, got)
				}
			}
		})
		t.Run("a new interpreter imports them", func(t *testing.T) {
			j := withFiles(t, "import multiprocessing, shop\ndef own(n):\n    return shop.greet(n)\n"+
				execute("with multiprocessing.get_context('spawn').Pool(1) as p: return p.map(own, [1])"), shop())
			var got []string
			if completed(t, r, j, &got); !slices.Equal(got, []string{"Grüße 1"}) {
				t.Errorf("got %q", got)
			}
		})
		for name, change := range map[string]string{
			"writes":           "open(data, 'w').write('changed')",
			"forces a write":   "os.chmod(data, 0o644); open(data, 'w').write('changed')",
			"removes":          "os.chmod(folder, 0o755); os.remove(data)",
			"adds":             "os.chmod(folder, 0o755); open(folder + '/new.txt', 'w').close()",
			"rewrites modules": "os.chmod(shop.__file__, 0o644); open(shop.__file__, 'w').write('changed')",
		} {
			t.Run("a run that "+name+" changes nothing for the next", func(t *testing.T) {
				files := shop()
				for n := range 300 { // so the pause between two looks at the files is longer than a run
					files[fmt.Sprintf("data/%d", n)] = ""
				}
				j := withFiles(t, "import os, shop\nfolder = os.path.dirname(shop.__file__)\ndata = folder + '/greeting.txt'\n"+execute(
					"found = [shop.greet(1), open(shop.__file__).read(), sorted(os.listdir(folder))]\n"+
						"try:\n    if kwargs: "+change+"\nexcept PermissionError:\n    pass\nreturn found"), files)
				var first, got []any
				completed(t, r, j, &first)
				for _, data := range []string{`{"change":true}`, `{}`} {
					j.Data = []byte(data)
					if completed(t, r, j, &got); fmt.Sprint(got) != fmt.Sprint(first) {
						t.Errorf("got %v, want %v", got, first)
					}
				}
			})
		}
	})
}

// A restored stream may have other files with the same version.
func TestAWorkerServesOnlyItsOwnFiles(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for _, want := range []int{1, 2, 1} {
		var got int
		if completed(t, r, withFiles(t, "from price import TEA\n"+execute("return TEA"), map[string]string{"price.py": fmt.Sprint("TEA = ", want)}), &got); got != want {
			t.Errorf("got %d, want %d", got, want)
		}
	}
}

func TestATracebackShowsFilesAsTheProjectNamesThem(t *testing.T) {
	t.Parallel()
	trace := failed(t, borrow(t), withFiles(t, "import shop\n"+execute("shop.greet(0)"), shop()), "ZeroDivisionError").Traceback
	if want := "  File \"shop/texts.py\", line 3, in greet\n    return (files('shop') / 'greeting.txt').read_text() + str(1 // n)\n"; !strings.Contains(trace, want) {
		t.Errorf("got\n%s\nwant it to have\n%s", trace, want)
	}
}

func TestATracebackMayBeginInAFile(t *testing.T) {
	t.Parallel()
	j := withFiles(t, "from main import execute\n", map[string]string{"main.py": execute("1 // 0")})
	if trace := failed(t, borrow(t), j, "ZeroDivisionError").Traceback; !strings.Contains(trace, "last):\n  File \"main.py\", line 2") {
		t.Errorf("got\n%s", trace)
	}
}

func TestTheCheckKnowsFiles(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const clock = "time.time() gives another value each time the run resumes: use valstorm.now()"
	r := open(t, python.Config{})
	for name, c := range map[string]struct {
		code  string
		files map[string]string
		want  string
	}{
		"own modules are not missing": {"import shop.more.prices, worker\n" + execute("pass"), shop(), "[] []"},
		"a file that is gone":         {"import shop.more, shop.text\n" + execute("pass"), shop(), "[shop.text] []"},
		"a syntax error":              {execute("pass"), map[string]string{"a/b.py": "x = 1\ndef (", "a/c.txt": "("}, "a/b.py, line 2"},
		"only imported files may miss a module": {"from a import b\n" + execute("pass"), map[string]string{
			"a/b.py": "from . import c", "a/c.py": "import nowhere", "a/test_b.py": "import unused",
		}, "[nowhere] []"},
		"a clock in the code, with steps in a file": {"import time, flow\n" + execute("time.time()\nflow.go()"), map[string]string{
			"flow.py": "import valstorm\ndef go():\n    valstorm.sleep('1m')",
		}, "[] [line 3: " + clock + "]"},
		"a clock in a file, unless a step calls it": {"import valstorm\nfrom a import b\n" + execute("b.outside()\nvalstorm.step(b.inside)"), map[string]string{
			"a/b.py": "import time\ndef outside():\n    time.time()\ndef inside():\n    time.time()",
		}, "[] [a/b.py, line 3: " + clock + "]"},
	} {
		checked, err := r.Check(t.Context(), wire.Check{Name: "f", Code: c.code, Files: wire.FilesOf(c.files)})
		got := fmt.Sprint(checked.Missing, checked.Warnings)
		if checked.Error != nil {
			got = checked.Error.Place("f")
		}
		if err != nil || got != c.want {
			t.Errorf("%s: got %s, %v, want %s", name, got, err, c.want)
		}
	}
}

// BenchmarkWarmRunWithFiles takes turns between a function without files and one that imports some, so that the load of the
// machine hits both. It compares their times.
func BenchmarkWarmRunWithFiles(b *testing.B) {
	for _, count := range []int{20, 1000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			r, err := python.New(python.Config{RunsMax: 1 << 30})
			if err != nil {
				b.Fatal(err)
			}
			b.Cleanup(func() { _ = r.Close() })
			plain := wire.RunSpec{Function: "fun_1", Version: 1, Code: execute("return 1"), MemoryLimit: 512 << 20}
			shared, files := plain, map[string]string{}
			for n := range count {
				files[fmt.Sprintf("shop/m%d.py", n)] = strings.Repeat("x = 1\n", 50)
				shared.Code += fmt.Sprintf("import shop.m%d\n", n)
			}
			shared.Function, shared.Files = "fun_2", wire.FilesOf(files)
			var took [2][]time.Duration
			for b.Loop() {
				for n, spec := range []wire.RunSpec{plain, shared} {
					began := time.Now()
					if outcome := r.Run(b.Context(), &spec, discardOutput); outcome.Kind != wire.Completed {
						b.Fatalf("got outcome %s, want completed: %+v", outcome.Kind, outcome.Error)
					}
					took[n] = append(took[n], time.Since(began))
				}
			}
			var median, mean [2]float64
			for n, all := range took {
				for _, one := range all[1:] { // the first run is cold
					mean[n] += float64(one)
				}
				slices.Sort(all)
				median[n] = float64(all[len(all)/2])
			}
			b.ReportMetric(median[0], "ns/plain")
			b.ReportMetric(median[1]/median[0], "median-ratio")
			b.ReportMetric(mean[1]/mean[0], "mean-ratio")
		})
	}
}
