package work

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// DoubtOf says why code that has failed with a type of error may have had its effect; else "". An ordinary exception means
// that the work is not done.
//
// For libraries this is a guess by name. It only ever causes a question.
func DoubtOf(errorType string) string {
	if FollowsReturn(errorType) {
		return "its code had returned when it failed with " + errorType
	}

	switch errorType {
	case "Timeout", "ExecutorLost", "WorkerCrashed", "MemoryLimitExceeded", "CPULimitExceeded", "SoftTimeLimitExceeded":
		return "its code was cut off by " + errorType
	case "RemoteDisconnected", "ServerDisconnectedError", "RemoteProtocolError", "ConnectionResetError", "IncompleteRead":
		return "it lost a connection before the response: " + errorType
	}

	if strings.Contains(strings.ToLower(errorType), "timeout") && !isConnectTimeout(errorType) {
		return "it got no response in time: " + errorType
	}
	return ""
}

// FollowsReturn says that a type of error occurs only after the code has returned, so the code has had its effect.
func FollowsReturn(errorType string) bool {
	switch errorType {
	case "InvalidResult", "ResultNotJSON", "ResultTooLarge", "StepRefused", "SecretInData":
		return true
	}
	return false
}

// DoubtfulType returns the type of an error, or of one of its causes, for which DoubtOf has a reason; else "".
func DoubtfulType(failure *eventlog.Error) (found string) {
	if DoubtOf(failure.Type) != "" {
		return failure.Type
	}

	for line := range strings.Lines(failure.Traceback) {
		switch cause := exceptionOf(line); {
		case DoubtOf(cause) != "":
			found = cause
		case isConnectTimeout(cause) && (found == "TimeoutError" || found == "timeout"): // that was the socket's own error
			found = ""
		}
	}
	return found
}

// isConnectTimeout says that no request was sent.
func isConnectTimeout(errorType string) bool {
	return strings.HasPrefix(errorType, "ConnectTimeout") || errorType == "ConnectionTimeoutError"
}

// exceptionOf returns the type that a line of a traceback names, without its module; else "". Lines of code are indented.
func exceptionOf(line string) string {
	if member, inGroup := strings.CutPrefix(strings.TrimLeft(line, " "), "| "); inGroup {
		line = member
	}

	name, _, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ":")
	isLowerCase := name == strings.ToLower(name) && name != "socket.timeout" // such as a field in a message of pydantic
	if isLowerCase || strings.Contains(name, " ") || len(name) > exceptionBytesMax {
		return ""
	}
	return name[strings.LastIndexByte(name, '.')+1:]
}

// exceptionBytesMax tells the name of an exception from a long word in its message.
const exceptionBytesMax = 100
