package work

import "strings"

// DoubtOf says why code that has failed with a type of error may have had its effect; else "". An ordinary exception means
// that the work is not done.
func DoubtOf(errorType string) string {
	switch errorType {
	case "ResultNotJSON", "ResultTooLarge", "StepRefused", "SecretInData":
		return "its code had returned when it failed with " + errorType
	case "Timeout", "ExecutorLost", "WorkerCrashed", "MemoryLimitExceeded", "CPULimitExceeded":
		return "its code was cut off by " + errorType
	}

	// Libraries say ReadTimeout, TimeoutError or timeout. Their request may have arrived, unlike after a ConnectTimeout.
	name := strings.ToLower(errorType)
	if strings.Contains(name, "timeout") && !strings.Contains(name, "connect") {
		return "it got no response in time: " + errorType
	}
	return ""
}
