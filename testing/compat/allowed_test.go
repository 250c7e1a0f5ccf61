package compat_test

// exception is something that is gone, as a regular expression, with the reason.
type exception struct{ what, reason string }

// allowed has the exceptions for each release.
func allowed() map[string][]exception {
	return map[string][]exception{
		"e03f9a2": {
			{`Go node/api\.(Automation|Function|Item|Trigger)\.\w+: removed`, "an embedded struct has the field: programs read and set it as before, and only a literal of a record names the struct"},
			{`Go node/api\.ItemList\.(Status|Function|DueAfter|DueBefore): removed`, "ItemFilter has the field. Literals compile with go 1.27 in go.mod, else they name ItemFilter. Another field of the same name would hide this one, and a program of 1c2c33a that sets it, and then cancels what its ItemFilter selects, would cancel everything"},
			{`Go node/api\.(\w+\.Meta|Meta|Step|Automation\.Steps): changed from .*(Meta|Step) to .*eventlog\.(Meta|Step)`, "an alias: programs use it as before"},
			{`Go node/api\.\w+\.(Function|Automation): changed from \*eventlog\.Ref to eventlog\.Ref`, "1c2c33a has the value, too. Reading the ID compiles with both; compare it with \"\", not the reference with nil"},
			{`Go node/api\.Trigger\.Active: changed from bool to eventlog\.Flag`, "1c2c33a has Flag, too. A condition compiles with both, and so does bool(t.Active)"},
			{`Go node/api\.(AuditEvents|ItemList|TriggerRun): old is comparable, new is not`, "the request has a new field with a list; nobody compares requests"},
			{`Go projection\.((\(\*)?(Live)?Item\)?\.\w+|\(\*State\)\.(Run|PutBack|TakeDue|ScanItems|ScanRuns)): .*`, "broken.txt has the removal of Item and LiveItem. apidiff takes Job or Due for the successor of Item, at random, so these details vary"},
		},
		"1c2c33a": {
			{`Go node\.Founder\.Broker: changed from \*node/broker\.Broker to \*node/broker\.Peers`, "d5bd543 has Peers, too. A call of Copies compiles with both"},
		},
		"d5bd543": {
			{`Go exec\.Callbacks\.(Schedule|Step): changed from .*ScheduleAnswer.* to .*CallbackResult.*`, "ScheduleAnswer is an alias of CallbackResult"},
			{`Go node/scheduler\.StoredStep: changed from .*Lasting.* to .*Progress.*`, "Lasting is an alias of Progress"},
			{`Go (node/output\.\(\*Stream\)\.Read(Live)?|node/service\.(Config\.Output|Output|OutputPlace|Printed)): changed from .* to .*node/query\..*`, "node/service has aliases of the types of node/query"},
		},
		"20fb4002": {
			{`Go projection\.\(\*\w+\)\.(Due)?Work(Run)?: changed from .*internal/work\.(Row|Run) to .*projection/work\.(Row|Run)`, "programs could not name an internal type, and checkMovedWork compares its members"},
		},
	}
}
