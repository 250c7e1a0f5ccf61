package bind

import "encoding/json/jsontext"

// This file has the flags that commands of several packages share.

// Yes binds --yes.
func Yes(field *bool) Flag { return Bool(field, "yes", "do not ask for confirmation").Alias("y") }

// Reason binds --reason.
func Reason(field *string) Flag {
	return String(field, "reason", "the reason, a `TEXT` for the audit log").NoFilter()
}

// IfRevision binds --if-revision.
func IfRevision(field **uint64) Flag {
	return OptionalUint64(field, "if-revision", "fail if the record has changed since revision `N`").DefaultText("never")
}

// RunData binds --data to the arguments of a run.
func RunData(field *jsontext.Value) Flag {
	return Parsed(field, "data", "the function's arguments, a `JSON` object; @FILE reads a file", Value.Data)
}

// LocalNode binds --data to the directory of a node that the command asks directly.
func LocalNode(field **string) Flag {
	return OptionalString(field, "data", "the data `DIR` of a node that runs on this machine; with it, you need no token")
}
