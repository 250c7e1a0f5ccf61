package sheet

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// placeholder has the braces of rules and automations, but only the name of a column stands in them.
var placeholder = regexp.MustCompile(`\{\{([^{}]*)\}\}`)

// pattern is a value for all rows, such as visit/{{ ID }}. Its parts are text, each followed by a column.
type pattern []patternPart

type patternPart struct {
	text   string
	column int // -1 in the last part
}

// patternsOf reads Import.Values, and marks the columns that they use.
func patternsOf(values map[string]string, columns []Column) (map[string]pattern, error) {
	patterns := map[string]pattern{}
	for _, field := range slices.Sorted(maps.Keys(values)) {
		if err := checkField("values", field); err != nil {
			return nil, err
		}

		text := strings.TrimSpace(values[field])
		if text == "" || field == "again" {
			continue
		}

		p, err := patternOf(text, columns)
		if err != nil {
			return nil, err
		}
		if field == "key" && len(p) == 1 {
			return nil, api.Errorf(api.Invalid, "values", "all rows would have the key %.60q, so only one would be stored: name a column, as in visit/{{ ID }}", text)
		}
		patterns[field] = p
	}
	return patterns, nil
}

func patternOf(text string, columns []Column) (pattern, error) {
	var p pattern
	end := 0

	for _, at := range placeholder.FindAllStringSubmatchIndex(text, -1) {
		n, err := findColumn("values", text[at[2]:at[3]], columns)
		if err != nil {
			return nil, err
		}

		columns[n].InValue = true
		p = append(p, patternPart{text[end:at[0]], n})
		end = at[1]
	}

	if strings.Contains(text[end:], "{{") {
		return nil, api.Errorf(api.Invalid, "values", "%.60q has {{ without }}: write a column like {{ ID }}", text)
	}
	return append(p, patternPart{text[end:], -1}), nil
}

// fill returns the value for a row, and the cells that it has used. If all of these are empty, so is the value.
func (p pattern) fill(from sheetRow) (value cell, used []cell) {
	for _, part := range p[:len(p)-1] {
		used = append(used, from.at(part.column))
	}

	join := func(textOf func(cell) string) string {
		var text strings.Builder
		for n, part := range p {
			text.WriteString(part.text)
			if n < len(used) {
				text.WriteString(textOf(used[n]))
			}
		}
		return strings.TrimSpace(text.String())
	}

	text := join(func(c cell) string { return c.text })

	switch {
	case len(used) > 0 && isBlank(used):
		return cell{}, used
	case len(used) == 1 && used[0].text == text:
		return used[0], used
	}

	value = cell{text: text, show: func() string { return join(cell.shown) }, code: join(cell.untyped)}
	if len(used) > 0 && p[0].text == "" { // as in {{ Date }} {{ Time }}
		value.order = used[0].order
	}
	return value.formerly(join(cell.formerText)), used
}
