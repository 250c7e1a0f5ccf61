package api

import "encoding/json/jsontext"

// DraftRun is the request of function.run_draft.
type DraftRun struct {
	ID   string `json:"id,omitzero"`
	Code string `json:"code"` // the unsaved code
	// Files replaces the function's files for this run. Defaults to the saved ones.
	Files *map[string]string `json:"files,omitzero"`
	// Lock names the packages for this run. Defaults to the lock that saving the code would give.
	Lock *string        `json:"lock,omitzero"`
	Data jsontext.Value `json:"data,omitzero"` // the arguments
	// DataOf names a run of the same function from which Data was copied. Its masked values keep their true values.
	DataOf string `json:"data_of,omitzero"`
	// Settings changes fields such as env and timeout for this run, as function.update would. Defaults to the saved ones.
	Settings Fields `json:"settings,omitzero"`
	// WithRetries applies the function's retry. By default, the first failure ends the run.
	WithRetries bool   `json:"with_retries,omitzero"`
	Wait        string `json:"wait,omitzero"` // how long the response may wait for the end of the run, such as 30s
}

// DraftSettings lists the fields that DraftRun.Settings may have. A draft queues with its function, and gets a new worker.
func DraftSettings() []string {
	return []string{
		"env", "timeout", "kill_after", "retry", "retry_on", "no_retry_on", "on_executor_loss", "sandbox", "runs_per_worker",
		"memory_limit", "cpu_limit", "process_limit", "file_limit", "file_size_limit", "output_limit",
	}
}

// ParametersInput is the request of function.parameters.
type ParametersInput struct {
	Code   string `json:"code"` // the code, which need not compile
	Strong bool   `json:"strong,omitzero"`
}

// FunctionParameters is the response of function.parameters.
type FunctionParameters struct {
	Parameters []Parameter `json:"parameters"` // the parameters that the code takes
}
