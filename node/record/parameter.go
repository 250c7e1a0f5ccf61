package record

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/signature"
)

// Parameters reads those of execute from the text of the code, so it knows them for the functions of all releases. It
// returns nil if the text does not tell, as for a decorated or an imported function.
func Parameters(code string) (all []api.Parameter) { return signature.Read(code).Named() }

// DataFields reads what [api.Function.DataFields] lists from the text of the code.
func DataFields(code string) []api.Parameter { return signature.Read(code).Fields }

// MissingData names the required parameters that data is missing, as in `the function mail needs "to"`. It is "" if there are none.
func MissingData(function string, parameters []api.Parameter, data jsontext.Value) string {
	if !slices.ContainsFunc(parameters, func(p api.Parameter) bool { return p.Required }) {
		return ""
	}

	var fields map[string]jsontext.Value
	_ = json.Unmarshal(data, &fields) // absent data has no fields

	var missing []string
	for _, p := range parameters {
		if _, has := fields[p.Name]; p.Required && !has {
			missing = append(missing, strconv.Quote(p.Name))
		}
	}
	if missing == nil {
		return ""
	}
	return fmt.Sprintf("the function %s needs %s", function, strings.Join(missing, ", "))
}
