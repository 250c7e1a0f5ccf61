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
	if fields[Envelope] != nil {
		return ""
	}

	var missing []string
	for _, p := range parameters {
		if _, has := fields[p.Name]; p.Required && !has {
			missing = append(missing, strconv.Quote(p.Name))
		}
	}
	if missing == nil {
		return ""
	}
	return fmt.Sprintf("%s needs %s", owner, strings.Join(missing, ", "))
}
