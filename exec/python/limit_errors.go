package python

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/wire"
)

func memoryLimitText(limit int64) string {
	if limit == 0 {
		return "the machine has too little memory for the run"
	}
	return fmt.Sprintf("the run needs more memory than its %d bytes (%d MiB): raise the function's memory_limit", limit, limit>>20)
}

func memoryShortText(ofRun, total int64, runs int) string {
	advice := "give the executor more memory"
	if runs > 1 {
		advice += ", or run fewer at once, with a concurrency limit or a lower --slots"
	}

	return fmt.Sprintf("the executor was about to run out of its %d MiB of memory, and stopped its largest run, which used %d MiB: %s",
		total>>20, ofRun>>20, advice)
}

func processLimitText(limit int) string {
	return fmt.Sprintf("a run may have %d processes and threads: raise the function's process_limit", limit)
}

// nameLimit adds to an error which limit has caused it, if any. Libraries wrap the error of the kernel, and programs only
// print it, so their words are all that there is to go by. stderr is the last line that a program of the run has written there.
func (k workerKey) nameLimit(e *wire.Error, stderr string) (named bool) {
	if e.Type == errorMemory {
		e.Message = memoryLimitText(k.memory)
		return true
	}
	if k.level == LevelNone {
		return false
	}

	text := strings.ToLower(e.Message + "\n" + e.Traceback + "\n" + stderr)
	says := func(phrases ...string) bool {
		return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
	}

	var limit string
	switch {
	case says("too many open files"):
		limit = fmt.Sprintf("a run may have %d files open: raise the function's file_limit", k.files)
	case k.fileSize > 0 && says("file too large", "file size limit exceeded", "sigxfsz"):
		limit = fmt.Sprintf("the function's file_size_limit is %d bytes", k.fileSize)
	case says("can't start new thread", "cannot fork", "rlimit_nproc", "pthread_create", "thread creation failed"),
		says("resource temporarily unavailable") && says("fork", "spawn", "popen", "what():", "kind: wouldblock"): // a busy lock has this error, too
		limit = processLimitText(k.processes)
	default:
		return false
	}
	e.Message = cut(e.Message, wire.MessageBytesMax-len(limit)-2) + ": " + limit
	return true
}
