package project

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

// blockOf returns the block of a function's file; nil for another file.
func blockOf(file, code string) (*document, error) {
	block, err := script.Parse(code)
	if wrong, ok := errors.AsType[*script.Error](err); ok {
		return nil, faultf(file, wrong.Line, api.Invalid, "%s", wrong.Message)
	}

	doc, err := parse(file, block.TOML, block.Line)
	if err != nil {
		return nil, err
	}
	if err := checkTables(doc); err != nil {
		return nil, err
	}

	if !block.Belfry {
		return nil, checkComments(file, code, block)
	}
	return doc, nil
}

// split cuts code into its block, and the text before and after it. A block that is wrong counts as code.
func split(code string) (before, block, after string, parsed script.Block) {
	if parsed, _ = script.Parse(code); parsed.Line == 0 {
		return "", "", code, parsed
	}
	lines := strings.SplitAfter(code, "\n")
	first, end := parsed.Line-2, parsed.Line+strings.Count(parsed.TOML, "\n")
	return strings.Join(lines[:first], ""), strings.Join(lines[first:end], ""), strings.Join(lines[end:], ""), parsed
}

// essentials returns the hashes of fields, where that of code ignores the block except for its packages. So a new schedule in the
// block does not collide with a fix of the code on the page.
func essentials(fields api.Fields) map[string]string {
	if fields["code"] != nil {
		before, _, after, block := split(withLF(textOf(fields["code"])))
		fields = maps.Clone(fields)
		fields["code"] = api.JSON([]any{strings.TrimSpace(before + strings.TrimLeft(after, "\n")), block.Dependencies, block.RequiresPython, block.Belfry && len(block.Dependencies) > 0})
	}
	return fields.Hashes()
}

// withBlockOf returns code with the block of a file, which may have newer settings. It also returns the keys about packages in
// which the block of code differs.
func withBlockOf(file, code string) (_ string, packages api.Fields) {
	_, block, _, ours := split(file)
	before, _, after, theirs := split(code)
	if !ours.Belfry {
		return code, nil
	}
	packages = api.Fields{}
	if !slices.Equal(ours.Dependencies, theirs.Dependencies) {
		packages["dependencies"] = listOrNil(theirs.Dependencies)
	}
	if ours.RequiresPython != theirs.RequiresPython {
		packages["requires-python"] = api.JSON(theirs.RequiresPython)
	}
	return before + block + after, packages
}
