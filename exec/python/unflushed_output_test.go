package python_test

import (
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// unflushed has code that writes the text of a customer to the output and leaves it in a buffer. A later run can flush
// what the code keeps in sys.kept.
var unflushed = map[string]string{
	"sys.__stdout__":                     "print(text, file=sys.__stdout__)",
	"sys.__stderr__, part of a line":     "sys.__stderr__.write(text)",
	"C's stdout":                         "ctypes.CDLL(None).puts(text.encode())",
	"a stream of C of its own":           "c = ctypes.CDLL(None); c.fdopen.restype = ctypes.c_void_p; c.fputs(text.encode(), ctypes.c_void_p(c.fdopen(os.dup(1), b'w')))",
	"os.fdopen":                          "sys.kept = os.fdopen(1, 'w', closefd=False); sys.kept.write(text)",
	"os.fdopen, then much work":          "sys.kept = os.fdopen(1, 'w', closefd=False); sys.kept.write(text); [[n] for n in range(100_000)]",
	"open with a descriptor":             "sys.kept = open(2, 'wb', closefd=False); sys.kept.write(text.encode())",
	"a buffer around a raw file":         "sys.kept = io.BufferedWriter(io.FileIO(1, 'w', closefd=False)); sys.kept.write(text.encode())",
	"open with a path":                   "sys.kept = open('/dev/stdout', 'w'); sys.kept.write(text); [[n] for n in range(100_000)]",
	"a copy of the descriptor":           "sys.kept = os.fdopen(os.dup(1), 'w'); sys.kept.write(text)",
	"a closed standard output":           "f = os.fdopen(1, 'w'); f.write(text); del f",
	"a wrapper of sys.stdout":            "sys.kept = io.TextIOWrapper(sys.stdout.buffer, 'utf-8'); sys.kept.write(text)",
	"a wrapper in place of sys.stdout":   "sys.stdout = io.TextIOWrapper(sys.stdout.buffer, 'utf-8'); sys.stdout.write(text)",
	"an object in a cycle":               "f = os.fdopen(1, 'w', closefd=False); f.write(text); f.f = f",
	"a handler that collects records":    "import logging.handlers as h; sys.kept = h.MemoryHandler(99, target=logging.StreamHandler(sys.__stdout__)); sys.kept.handle(logging.makeLogRecord({'msg': text}))",
	"a handler before the root's":        "import logging.handlers as h; sys.kept = h.MemoryHandler(99, target=logging.root.handlers[0]); sys.kept.handle(logging.makeLogRecord({'msg': text}))",
	"a forked process":                   "import multiprocessing as m; p = m.get_context('fork').Process(target=sys.__stdout__.write, args=(text,)); p.start(); p.join()",
	"std::cout":                          cplusplus + "sys.kept = c; c._ZStlsISt11char_traitsIcEERSt13basic_ostreamIcT_ES5_PKc(ctypes.c_void_p(out), text.encode())",
	"a run that fails":                   "print(text, file=sys.__stdout__); ctypes.CDLL(None).puts(text.encode()); raise ValueError",
	"a run that leaves a thread":         "import threading, time; ctypes.CDLL(None).puts(text.encode()); threading.Thread(target=time.sleep, args=(99,), daemon=True).start()",
	"a run that exits":                   "ctypes.CDLL(None).puts(text.encode()); sys.exit()",
	"a run that has its streams changed": "write = sys.stdout.write; sys.stdout.write = lambda t: write('of Ann: ' + t); print('x')",
}

const cplusplus = "c = ctypes.CDLL('libstdc++.so.6'); c._ZNSt8ios_base15sync_with_stdioEb(False); out = ctypes.addressof(ctypes.c_char.in_dll(c, '_ZSt4cout')); "

// flushAll flushes all that a run can have left, as a later run might do by chance.
const flushAll = `
import ctypes, gc, sys
for f in [sys.stdout, sys.stderr, sys.__stdout__, sys.__stderr__, getattr(sys, 'kept', None)]:
    if hasattr(f, 'flush'):
        f.flush()
ctypes.CDLL(None).fflush(None)
if isinstance(getattr(sys, 'kept', None), ctypes.CDLL):
    sys.kept._ZNSo5flushEv(ctypes.c_void_p(ctypes.addressof(ctypes.c_char.in_dll(sys.kept, '_ZSt4cout'))))
vars(sys).pop('kept', None)
gc.collect()
print('Bob')
`

// Each line is in the output of the run that wrote it, even if the code did not flush it. This holds for the first run
// of a worker and for later ones.
func TestUnflushedOutputIsInItsOwnRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	for name, code := range unflushed {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(code, "libstdc++") {
				if _, err := os.Stat("/usr/lib/x86_64-linux-gnu/libstdc++.so.6"); err != nil {
					t.Skip("this machine has no C++ library: ", err)
				}
			}
			jobFor := warmJobs(t)
			for _, when := range []string{"first", "later"} {
				_, written := run(t, r, jobFor("import ctypes, io, logging, os, sys\ntext = 'of Ann'\n"+code))
				if got := outputText(written); !strings.Contains(got, "of Ann") {
					t.Errorf("the %s run's output is %q, want the text that it wrote", when, got)
				}
				outcome, next := run(t, r, jobFor(flushAll))
				if got := outputText(next); got != "stdout|Bob\n" || outcome.Kind != wire.Completed {
					t.Errorf("after the %s run, the next one's output is %q, want only its own line: %+v", when, got, outcome.Error)
				}
			}
		})
	}
}

// faulthandler prints the stack after a time, in a thread of its own that Python does not count.
func TestATracebackThatComesLaterIsNotPrinted(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	run(t, r, jobFor("import faulthandler; faulthandler.dump_traceback_later(0.2)"))
	if _, lines := run(t, r, jobFor("import time; time.sleep(0.5)")); len(lines) > 0 {
		t.Errorf("the next run's output is %q, want none", outputText(lines))
	}
}

// A run that writes nothing of this kind, or that writes to sys.__stdout__ or the stdout of C, keeps its worker.
func TestFlushedOutputKeepsTheWorker(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	pid := jobFor("import os; return os.getpid()")
	before := pidOf(t, r, pid)
	for _, body := range []string{
		"import sys; print('x', file=sys.__stdout__)", "import ctypes; ctypes.CDLL(None).puts(b'x')",
		"import os; f = os.fdopen(1, 'w', closefd=False); f.write('x')", "import subprocess; subprocess.run(['echo', 'x'])",
	} {
		if _, lines := run(t, r, jobFor(body)); outputText(lines) != "stdout|x\n" {
			t.Errorf("%s: the output is %q, want x", body, outputText(lines))
		}
	}
	if after := pidOf(t, r, jobFor("import os; return os.getpid()")); after != before {
		t.Errorf("the worker was %d and is %d, want the same", before, after)
	}
}
