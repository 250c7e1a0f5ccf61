package eventlog

// Task is a function that an installed application defines. Only executors that were started with --app run it.
type Task struct {
	Name      string `json:"name"`               // its name in the application; executors find it by this alone
	App       string `json:"app,omitzero"`       // the application, such as shop.celery
	Module    string `json:"module,omitzero"`    // the module that defines it
	Signature string `json:"signature,omitzero"` // its parameters as Python writes them, such as "order_id, notify=False"

	// OnAbort names the function that tells the application of a cancel, or of a failure that it has not recorded.
	OnAbort string `json:"on_abort,omitzero"`
}

// IsTask says whether an application defines the function.
func (f FunctionSpec) IsTask() bool { return f.Task.Name != "" }
