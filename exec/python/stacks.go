package python

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// stacksSignal makes a worker write the stacks of its threads to the pipe rawBackground, and die. See last_stacks.py.
	stacksSignal = syscall.SIGVTALRM
	// stacksWait bounds the wait for that, because code may block the signal or handle it.
	stacksWait = 500 * time.Millisecond
	// stacksBytesMax has room for all that faulthandler writes of usual threads: 100 threads with 100 frames each.
	stacksBytesMax = 2 << 20
)

var (
	threadLine = regexp.MustCompile(`^(Thread|Current thread|Stack) .*\(most recent call first\):$`)
	frameLine  = regexp.MustCompile(`^  File "(.*)", line (\d+|\?\?\?) in (.*)$`)
	shimPath   = regexp.MustCompile(`^/.*/(belfry_shim|valstorm)/`)
)

// stackFrame is a line of a stack.
type stackFrame struct{ path, line, function string }

// isOwn says whether the frame runs the function's code or one of its files, which have relative paths.
func (f stackFrame) isOwn() bool {
	return strings.HasPrefix(f.path, "<function ") || !strings.HasPrefix(f.path, "/") && !strings.HasPrefix(f.path, "<")
}

// tracebackOf turns what faulthandler has written into Python's usual form. The main thread comes first, then the other
// threads that run the function's code.
func tracebackOf(dump string) string {
	var text strings.Builder
	for n, stack := range parseStacks(dump) {
		own := slices.IndexFunc(stack, stackFrame.isOwn)
		stack = slices.DeleteFunc(stack[max(0, own):], func(f stackFrame) bool { return shimPath.MatchString(f.path) })

		switch {
		case n == 0 && len(stack) > 0:
			text.WriteString("Traceback (most recent call last):\n")
		case own >= 0:
			text.WriteString("\nAnother thread (most recent call last):\n")
		default:
			continue
		}

		for _, f := range stack {
			text.WriteString(`  File "` + f.path + `", line ` + f.line + ", in " + f.function + "\n")
		}
	}
	return strings.TrimSpace(text.String())
}

// parseStacks returns the oldest thread first, and its outermost frame first. faulthandler writes both in reverse.
func parseStacks(dump string) (stacks [][]stackFrame) {
	var stack []stackFrame
	for _, line := range slices.Backward(strings.Split(dump, "\n")) {
		if found := frameLine.FindStringSubmatch(line); found != nil {
			stack = append(stack, stackFrame{path: found[1], line: found[2], function: found[3]})
		} else if threadLine.MatchString(line) {
			stacks = append(stacks, stack)
			stack = nil
		}
	}
	return stacks
}

// collectStacks makes text in the pipe rawBackground count as stacks from now on.
func (p *pipes) collectStacks() {
	p.raw[rawBackground].drain()

	p.out.mu.Lock()
	defer p.out.mu.Unlock()
	p.out.stacks = []byte{}
}

// traceback returns where the code hung. It is "" unless the worker has written its stacks. If the code has got its
// exception before, the worker adds a zero byte and where that was.
func (p *pipes) traceback() string {
	p.raw[rawBackground].drain()

	p.out.mu.Lock()
	defer p.out.mu.Unlock()

	dump, hung, _ := strings.Cut(string(p.out.stacks), "\x00")
	return withLater(hung, "Belfry then killed the code here:", tracebackOf(dump))
}

// timeoutTraceback returns where code hung that has ended by itself after its timeout.
func timeoutTraceback(answer response) string {
	raised := answer.Done.Error
	switch {
	case raised == nil:
		return answer.Hung
	case raised.Type == "TimedOut" && answer.Hung != "":
		return answer.Hung + "\n" + raised.Traceback[strings.LastIndex(raised.Traceback, "\n")+1:] // the line that names it
	}

	both := withLater(answer.Hung, "The code then raised an exception:", raised.Traceback)
	if len(both) > wire.TracebackBytesMax { // a further cut could split a secret before it is masked
		return raised.Traceback
	}
	return both
}

// withLater joins two tracebacks, of which each may be missing.
func withLater(first, title, later string) string {
	if first == "" || later == "" {
		return first + later
	}
	return first + "\n\n" + title + "\n\n" + later
}
