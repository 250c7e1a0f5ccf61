package functioncmd

import (
	"cmp"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// limitCells leave out the limits that a task does not have.
func limitCells() crud.Cells[api.Function] {
	return crud.Cells[api.Function]{
		"TIMEOUT": func(f api.Function) string { return limitText(f.IsTask() && f.Timeout == 0, f.Timeout) },
		"MEMORY":  func(f api.Function) string { return limitText(f.IsTask() && f.MemoryLimit == 0, f.MemoryLimit) },
	}
}

func limitText(unlimited bool, limit fmt.Stringer) string {
	if unlimited {
		return "none"
	}
	return limit.String()
}

// taskInWords is nil for stored code.
func taskInWords(f api.Function) map[string]string {
	if !f.IsTask() {
		return nil
	}

	var rows [][]string
	for _, row := range [][]string{
		{"name", f.Task.Name}, {"app", f.Task.App}, {"module", f.Task.Module}, {"signature", f.Task.Signature}, {"on_abort", f.Task.OnAbort},
		{"hash", f.Task.Hash}, {"types_hash", f.Task.TypesHash}, {"code_pool", f.Task.CodePool},
	} {
		if row[1] != "" {
			rows = append(rows, []string{row[0], render.Printable(row[1])})
		}
	}
	if f.Task.Async {
		rows = append(rows, []string{"async", "yes"})
	}

	return map[string]string{
		"task":          render.Align(rows),
		"code":          "in " + render.Printable(cmp.Or(f.Task.Module, "its application")),
		"timeout":       limitText(f.Timeout == 0, f.Timeout),
		"memory_limit":  limitText(f.MemoryLimit == 0, f.MemoryLimit),
		"process_limit": "none",
		"file_limit":    "none",
	}
}
