package openapi

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// limitFiles have the constants of which the notes must show or omit each.
var limitFiles = []string{"node/api/limit.go", "exec/wire/limits.go"}

func (m *manual) writeLimits() {
	p := m.newPage("size-limits.md", "size-limits", strings.Join(limitFiles, ", "))
	listed := map[string]bool{}

	table := ""
	for _, n := range m.notes {
		limit, exists := m.source.constants[n.name]
		if n.file != p.topic || !exists {
			continue
		}

		n.used = true
		listed[n.name] = true
		if n.heading == "omitted" {
			continue
		}

		if n.heading != table {
			table = n.heading
			p.heading(2, table)
			p.tableHead("Limit", "Value")
		}
		p.row(n.text, limit.format(n.name))
	}

	for _, name := range slices.Sorted(maps.Keys(m.source.constants)) {
		isLimit := slices.ContainsFunc(limitFiles, func(file string) bool { return strings.HasSuffix(m.source.constants[name].file, file) })
		if isLimit && !listed[name] {
			m.faultf("notes/size-limits.txt is missing %s: add it to a table, or to \"omitted\" if users never meet it", name)
		}
	}

	p.note("outro")
	p.finish()
}

var lastThousand = regexp.MustCompile(`(\d)(\d{3})(,|$)`)

// format writes a value with the unit that its type or its name shows.
func (c constantValue) format(name string) string {
	number, isNumber := c.value.(int64)
	if isNumber && (c.typeName == "eventlog.Size" || strings.Contains(name, "Bytes")) {
		return code(eventlog.Size(number))
	}
	if !isNumber {
		return code(c.value)
	}

	text := fmt.Sprint(number)
	for lastThousand.MatchString(text) {
		text = lastThousand.ReplaceAllString(text, "$1,$2$3")
	}
	return text
}
