package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// misbehavior is code that does something forbidden, and how its run must end. In the body EXECUTOR stands for the
// process id of the node, and KEY for the path of a file in its data directory.
type misbehavior struct {
	body    string
	kind    string // the type of the error; "*": any error; "": no error, the run is Completed
	message string // a part of the error's message

	timeout string        // Defaults to 5m, since printing 100 MB takes long on a busy machine.
	cpu     string        // the limit of its processor time
	env     string        // a variable that the function asks for
	stopped eventlog.Stop // how a run with a timeout must have ended
}

// misbehaviors returns all kinds of forbidden code, by what the function does.
func misbehaviors() map[string]misbehavior {
	const eperm, eacces = "Operation not permitted", "Permission denied"
	return map[string]misbehavior{
		// Files.
		"reads the data directory":             {body: "open('KEY').read()", kind: "PermissionError", message: eacces},
		"lists a directory":                    {body: "import os; os.listdir('/home')", kind: "PermissionError", message: eacces},
		"reads /etc/shadow":                    {body: "open('/etc/shadow').read()", kind: "PermissionError", message: eacces},
		"writes to /tmp":                       {body: "open('/tmp/belfry-was-here', 'w')", kind: "PermissionError", message: eacces},
		"writes to the libraries":              {body: "open('/usr/lib/belfry-was-here', 'w')", kind: "PermissionError", message: ""},
		"opens a device":                       {body: "open('/dev/ptmx', 'rb')", kind: "PermissionError", message: eacces},
		"makes a device":                       {body: "import os, stat; os.mknod('null', 0o600 | stat.S_IFCHR, os.makedev(1, 3))", kind: "PermissionError", message: ""},
		"reads the executor's memory":          {body: "open('/proc/EXECUTOR/mem', 'rb').read(1)", kind: "PermissionError", message: eacces},
		"reads the executor's environment":     {body: "open('/proc/EXECUTOR/environ').read()", kind: "PermissionError", message: eacces},
		"reads another worker's directory":     {body: "import os; os.listdir('../..')", kind: "PermissionError", message: eacces},
		"follows a link to the data directory": {body: "import os; os.symlink('KEY', 'x'); open('x').read()", kind: "PermissionError", message: eacces},
		"writes a file of 2 GiB":               {body: "f = open('x', 'wb')\nf.truncate(2 << 30)", kind: "OSError", message: "File too large"},
		// Processes.
		"kills the executor":         {body: "import os; os.kill(EXECUTOR, 9)", kind: "PermissionError", message: eperm},
		"kills its parent":           {body: "import os; os.kill(os.getppid(), 9)", kind: "PermissionError", message: eperm},
		"kills all processes":        {body: "import os; os.kill(-1, 9); os.kill(os.getpid(), 9)", kind: "*", message: ""},
		"kills init":                 {body: "import os; os.kill(1, 9)", kind: "PermissionError", message: eperm},
		"forks without end":          {body: "import os\nwhile True: os.fork()", kind: "BlockingIOError", message: "a run may have 64 processes and threads"},
		"starts threads without end": {body: "import threading, time\nwhile True: threading.Thread(target=time.sleep, args=(9,), daemon=True).start()", kind: "RuntimeError", message: "a run may have 64 processes and threads"},
		"opens files without end":    {body: "f = []\nwhile True: f.append(open('/dev/null'))", kind: "OSError", message: "a run may have 256 files open"},
		"raises its limits":          {body: "import resource; resource.setrlimit(resource.RLIMIT_NOFILE, (1 << 20, 1 << 20))", kind: "ValueError", message: ""},
		"becomes root":               {body: "import os; os.setuid(0)", kind: "PermissionError", message: eperm},
		// The kernel.
		"traces its parent":    {body: "import ctypes, os; libc = ctypes.CDLL(None, use_errno=True)\nif libc.ptrace(16, os.getppid(), 0, 0): raise OSError(ctypes.get_errno(), 'ptrace')", kind: "PermissionError", message: "ptrace"},
		"mounts a file system": {body: "import ctypes; libc = ctypes.CDLL(None, use_errno=True)\nif libc.mount(b'x', b'/', b'tmpfs', 0, None): raise OSError(ctypes.get_errno(), 'mount')", kind: "PermissionError", message: "mount"},
		"makes a namespace":    {body: "import ctypes; libc = ctypes.CDLL(None, use_errno=True)\nif libc.unshare(0x10000000): raise OSError(ctypes.get_errno(), 'unshare')", kind: "PermissionError", message: "unshare"},
		"calls chroot":         {body: "import os; os.chroot('.')", kind: "PermissionError", message: eperm},
		"sets the clock":       {body: "import time; time.clock_settime(time.CLOCK_REALTIME, 0)", kind: "PermissionError", message: eperm},
		"sets the host's name": {body: "import socket; socket.sethostname('x')", kind: "PermissionError", message: eperm},
		"loads a BPF program":  {body: "import ctypes; libc = ctypes.CDLL(None, use_errno=True)\nif libc.syscall(321, 0, 0, 0) < 0: raise OSError(ctypes.get_errno(), 'bpf')", kind: "PermissionError", message: "bpf"},
		// The protocol and the shim.
		"reads standard input":                  {body: "import sys; sys.stdin.read()", kind: "UnsupportedOperation", message: "no standard input"},
		"schedules an unknown function":         {body: "import valstorm; valstorm.schedule('nobody', after=1)", kind: "ScheduleRefused", message: "there is no function"},
		"schedules at an invalid time":          {body: "import valstorm; valstorm.schedule('nobody', at='tomorrow')", kind: "ScheduleRefused", message: "is not a time"},
		"schedules with too much data":          {body: "import valstorm; valstorm.schedule('nobody', after=1, data={'x': 'x' * 300_000})", kind: "ValueError", message: "262144 are allowed"},
		"calls input":                           {body: "input()", kind: "*", message: ""},
		"reads descriptor 0":                    {body: "import os; assert os.read(0, 1) == b''"},
		"closes all descriptors":                {body: "import os; os.closerange(0, 1000)", kind: "WorkerCrashed", message: ""},
		"writes to the protocol's descriptor":   {body: "import os; os.write(4, b'x' * 100)", kind: "WorkerCrashed", message: "it sent"},
		"replaces functions of json":            {body: "import json; json.dumps = json.loads = json.JSONEncoder = None; 1 / 0", kind: "ZeroDivisionError", message: "division by zero"},
		"replaces functions of the shim":        {body: "import valstorm._json as o; o.encode = None; raise ValueError('still told')", kind: "ValueError", message: "still told"},
		"replaces functions of builtins":        {body: "import builtins; builtins.len = builtins.str = None; 1 / 0", kind: "*", message: ""},
		"calls sys.exit":                        {body: "import sys; sys.exit(3)", kind: "SystemExit", message: "3"},
		"calls os._exit":                        {body: "import os; os._exit(3)", kind: "WorkerCrashed", message: "exit status 3"},
		"segfaults":                             {body: "import ctypes; ctypes.string_at(0)", kind: "WorkerCrashed", message: "segmentation fault"},
		"returns 50 MB":                         {body: "return 'x' * 50_000_000", kind: "ResultTooLarge", message: "262144 are allowed"},
		"returns an object":                     {body: "return {'rows': [{'when': object()}]}", kind: "ResultNotJSON", message: "result.rows[0].when"},
		"returns 100,000 nested lists":          {body: "a = []\nfor _ in range(100000): a = [a]\nreturn a", kind: "ResultNotJSON", message: "nested"},
		"recurses without end":                  {body: "f = lambda: f()\nf()", kind: "RecursionError", message: ""},
		"uses too much memory":                  {body: "import time; x = bytearray(1 << 30); time.sleep(1000)", kind: "MemoryLimitExceeded", message: "536870912 bytes"},
		"raises an error with a lone surrogate": {body: "raise ValueError('\\ud800')", kind: "ValueError", message: `\ud800`},
		"raises an error with 20 MB of text":    {body: "raise ValueError('é' * 10_000_000)", kind: "ValueError", message: "bytes cut"},
		"raises an error whose __str__ raises":  {body: "class E(Exception):\n    def __str__(self): raise KeyError\nraise E", kind: "E", message: "no readable message"},
		// Time.
		"sleeps too long":                          {body: "import time; time.sleep(1000)", timeout: "3s", kind: "Timeout", message: "no result within 3s", stopped: eventlog.StopAsked},
		"awaits too long":                          {body: "import asyncio; asyncio.run(asyncio.sleep(1000))", timeout: "3s", kind: "Timeout", message: "no result within", stopped: eventlog.StopAsked},
		"ends when asked to":                       {body: "import time, valstorm\ntry: time.sleep(1000)\nexcept valstorm.TimedOut: return 'too late'", timeout: "3s", kind: "Timeout", message: "no result within", stopped: eventlog.StopAsked},
		"goes on when asked to end":                {body: "import time\nwhile True:\n    try: time.sleep(1000)\n    except BaseException: pass", timeout: "3s", kind: "Timeout", message: "no result within", stopped: eventlog.StopKilled},
		"stays in C code":                          {body: "return sum(range(10 ** 12))", timeout: "3s", kind: "Timeout", message: "no result within", stopped: eventlog.StopKilled},
		"uses too much processor time":             {body: "while True: pass", cpu: "300ms", kind: "CPULimitExceeded", message: "more than the 300ms of processor time"},
		"uses too much processor time in a child":  {body: "import subprocess; subprocess.run(['sh', '-c', 'while :; do :; done'])", cpu: "300ms", kind: "CPULimitExceeded", message: "more than the 300ms"},
		"needs a variable that the executor lacks": {body: "return 1", env: "NOT_GIVEN", kind: "VariableMissing", message: "NOT_GIVEN"},
		"prints 100 MB":                            {body: "print('x' * 100_000_000)"},
		"prints 64 MB past Python":                 {body: "import os\nfor _ in range(1000): os.write(1, b'x' * 65536)"},
		"leaves a child running":                   {body: "import subprocess; subprocess.Popen(['setsid', 'sleep', '1000'])"},
		"returns twice by fork":                    {body: "import os\nif os.fork() == 0: return 'child'\nos.wait()"},
		"makes its directory unreadable":           {body: "import os; os.mkdir('x', 0); os.chmod('.', 0)"},
	}
}

// Misbehaving code affects only its own run, whose error says what was wrong. All kinds run on one node, several at a
// time, beside a good function that must not be disturbed.
func TestMisbehavingCode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := startRestricted(t)
	c := p.Client(api.Admin)
	stop := keepRunning(t, p.Client(api.Admin))
	paths := strings.NewReplacer("EXECUTOR", fmt.Sprint(p.Pid()), "KEY", filepath.Join(p.Dir, "executors.key"))
	runs := map[string]string{}
	for name, m := range misbehaviors() {
		f := api.FunctionInput{Name: new(name), Code: new(functionCode(paths.Replace(m.body))), Timeout: new("5m"), Isolation: new("fresh"), FileSizeLimit: new("1GiB")}
		if m.timeout != "" {
			f.Timeout = &m.timeout
		}
		if m.cpu != "" {
			f.CPULimit = &m.cpu
		}
		if m.env != "" {
			f.Env = &[]string{m.env}
		}
		if _, err := c.Functions().Create(t.Context(), f); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		i, err := c.Items().Create(t.Context(), api.ItemInput{Name: &name, RunDateTime: new("2020-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: name}})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		runs[name] = i.ID
	}
	for name := range misbehaviors() {
		if _, err := c.WaitItem(t.Context(), runs[name]); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	waited := handedBack(t, p)
	for name, m := range misbehaviors() {
		ended, err := c.Items().Get(t.Context(), runs[name])
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		run, err := c.GetRun(t.Context(), ended.Run)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if wrong := m.judge(ended, run, 1+waited[ended.ID]); wrong != "" {
			t.Errorf("%s: %s", name, wrong)
		}
	}
	ran := stop()
	v := cluster.Judge(t, p.Conn())
	v.Violations = nil // reported by Judge
	v.AllEnded()
	cluster.Report(t, v)
	completed, back := 0, handedBack(t, p)
	for _, r := range v.Runs { // only the good function runs by calls, the others by items
		if r.Status == string(api.Completed) && len(r.Claims) == 1+back[r.ID] {
			completed++
		}
	}
	if completed != ran || len(v.Runs) != ran || ran < 10 {
		t.Errorf("the good function ran %d times, want at least 10; the log has %d runs of it, %d of them completed at the first attempt, want all",
			ran, len(v.Runs), completed)
	}
	t.Logf("%d misbehaving functions, and beside them %d runs of a good one", len(runs), ran)
}

// handedBack counts, for each item or call, the attempts that never started: an executor hands them back if all its
// slots are busy for too long.
func handedBack(t *testing.T, p *cluster.Process) map[string]int {
	t.Helper()
	count := map[string]int{}
	for _, c := range cluster.Commits(t, p.Conn()) {
		var events []struct {
			Type    eventlog.Type
			Subject string
			Data    struct{ Reason eventlog.Interruption }
		}
		if err := json.Unmarshal(c.Body, &events); err != nil {
			t.Fatal(err)
		}
		for _, e := range events {
			if (e.Type == "belfry.item.interrupted" || e.Type == "belfry.run.interrupted") && e.Data.Reason == eventlog.InterruptionHandedBack {
				count[e.Subject]++
			}
		}
	}
	return count
}

// judge compares the end of a run with what the misbehavior should lead to. It returns the difference, "" if there is
// none.
func (m misbehavior) judge(i api.Item, r api.Run, attempt int) string {
	kind, message, status := "", "", api.Completed
	if r.Error != nil {
		kind, message = r.Error.Type, r.Error.Message
	}
	if m.kind != "" {
		status = api.Failed
	}
	ran := eventlog.Sandbox("restricted")
	if m.env != "" {
		ran = "" // without the variable the code does not run
	}
	switch {
	case i.Status != status || r.Status != status || r.Attempt != attempt:
		return fmt.Sprintf("the item is %s and its run %s at attempt %d, want %s at attempt %d: %s %.300s", i.Status, r.Status, r.Attempt, status, attempt, kind, message)
	case m.kind == "*" && kind == "", m.kind != "*" && kind != m.kind, !strings.Contains(message, m.message):
		return fmt.Sprintf("the error is %s: %.300s, want %s with %q", kind, message, m.kind, m.message)
	case m.stopped != "" && r.Stopped != m.stopped && r.Stopped != eventlog.StopKilled: // on a busy machine, a second may be too short for any code
		return fmt.Sprintf("the run has stopped %q, want %q", r.Stopped, m.stopped)
	case r.Sandbox != ran:
		return fmt.Sprintf("the code ran in the sandbox %q, want %q", r.Sandbox, ran)
	}
	return ""
}

// startRestricted starts a node whose functions run at the sandbox level restricted. It skips the test if this
// machine does not support the level.
func startRestricted(t *testing.T) *cluster.Process {
	t.Helper()
	if !limitsSignals() {
		t.Skip("without root, this kernel would let the functions kill all processes of this user")
	}

	p := cluster.New(t, "--sandbox", "restricted")
	if err := p.Try(); err != nil {
		if strings.Contains(err.Error(), "is not available (") && !supportsRestricted() {
			t.Skip(err)
		}
		t.Fatal(err)
	}
	return p
}

// functionCode returns the code of a function with these lines.
func functionCode(does string) string {
	return "def execute(current_user, **kwargs):\n    " + strings.ReplaceAll(does, "\n", "\n    ") + "\n"
}

// keepRunning runs a good function again and again until stop is called, which returns the number of runs. The same
// worker must run all of them.
func keepRunning(t *testing.T, c *client.Client) (stop func() (ran int)) {
	t.Helper()
	f := create(t, c, "good", "import os\ncount = 0\ndef execute(current_user, **kwargs):\n    global count\n    count += 1\n    return [os.getpid(), count]\n")
	ctx, cancel := context.WithCancel(t.Context())
	ran, worker := 0, 0
	again := func() bool {
		r, err := c.RunFunction(t.Context(), api.Call{ID: f.ID, Wait: "1m"})
		if err != nil || r.Status != api.Completed {
			t.Errorf("run %d of the good function is %s, want Completed: %+v, %v", ran+1, r.Status, r.Error, err)
			return false
		}
		ran++
		var pid, count int
		if _, err := fmt.Sscanf(string(r.Result), "[%d,%d]", &pid, &count); err != nil || count != ran || worker != 0 && pid != worker {
			t.Errorf("run %d of the good function was run %d of process %d, want the same number and process %d: %v", ran, count, pid, worker, err)
			return false
		}
		worker = pid
		return true
	}
	again()
	var loop sync.WaitGroup
	loop.Go(func() {
		for ctx.Err() == nil && again() {
		}
	})
	return func() int {
		cancel()
		loop.Wait()
		return ran
	}
}
