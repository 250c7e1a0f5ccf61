package record

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/signature"
)

// Parameters reads those of execute from the text of the code, so it knows them for the functions of all releases. It
// returns nil if the text does not tell, as for a decorated or an imported function.
func Parameters(code string) (all []api.Parameter) { return signature.Read(code).Named() }

// DataFields reads what [api.Function.DataFields] lists from the text of the code.
func DataFields(code string) []api.Parameter { return signature.Read(code).Fields }

// MissingData names the required parameters that data is missing, as in `the function mail needs "to"`. It is "" if there are none.
func MissingData(function string, parameters []api.Parameter, data jsontext.Value) string {
	return signature.Missing("the function "+function, parameters, data)
}

// DataFieldsOf is DataFields for a task or for stored code.
func DataFieldsOf(f *eventlog.FunctionSpec) []api.Parameter { return signature.Of(f).Fields }

// HandlerWarning says why a failure handler may not take the data of a function's jobs, or is "".
func HandlerWarning(function string, given *eventlog.FunctionSpec, handler string, taken *eventlog.FunctionSpec) string {
	return signature.HandlerWarning(function, signature.Of(given), handler, signature.Of(taken))
}
