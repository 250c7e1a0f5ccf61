package signature

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// Missing names the required parameters that data is missing, or is "". owner is such as "the function mail".
func Missing(owner string, parameters []api.Parameter, data jsontext.Value) string {
	if !slices.ContainsFunc(parameters, func(p api.Parameter) bool { return p.Required }) {
		return ""
	}

	var fields map[string]jsontext.Value
	_ = json.Unmarshal(data, &fields) // absent data has no fields
	return MissingAmong(owner, parameters, func(name string) bool { return fields[name] != nil })
}

// MissingAmong is Missing for data that is parsed already.
func MissingAmong(owner string, parameters []api.Parameter, has func(name string) bool) string {
	if has(Envelope) {
		return ""
	}

	var missing []string
	for _, p := range parameters {
		if p.Required && !has(p.Name) {
			missing = append(missing, strconv.Quote(p.Name))
		}
	}
	if missing == nil {
		return ""
	}
	return fmt.Sprintf("%s needs %s", owner, strings.Join(missing, ", "))
}
