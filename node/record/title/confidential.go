package title

import (
	"encoding/json/jsontext"
	"strconv"

	"github.com/belfryhq/belfry/node/record/confidential"
	"github.com/belfryhq/belfry/projection"
)

// Data returns the data of a job for a search, without its confidential arguments. Those are plain text in the item of a rule,
// and in a job from before the setting.
func (c *Calls) Data(job *projection.Job) jsontext.Value {
	parts := confidential.Own(c.targetOf(job).spec(), job.Live.Data)
	if len(parts) == 0 {
		return job.Live.Data
	}
	return appendMasked(nil, raw(job.Live.Data), "", parts)
}

func appendMasked(out []byte, value raw, at jsontext.Pointer, parts confidential.Parts) []byte {
	if _, isPart := parts[at]; isPart {
		return strconv.AppendQuote(out, masked)
	}
	if !parts.Within(at) {
		return append(out, value...)
	}

	out = append(out, value.kind())
	position := 0

	for name, member := range value.members() {
		if position > 0 {
			out = append(out, ',')
		}

		if value.kind() == '{' {
			out, _ = jsontext.AppendQuote(out, name) // stored JSON is valid
			out = append(out, ':')
		} else {
			name = strconv.Itoa(position)
		}

		out = appendMasked(out, member, at.AppendToken(name), parts)
		position++
	}
	return append(out, value[len(value)-1])
}
