package project

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/node/api"
)

// FillDraft gives a draft the files, the lock and the settings that apply would store for its file. It leaves the request
// unchanged if the file is no function of a project, and only otherwise calls saved. The warning may be "".
func FillDraft(ctx context.Context, draft *api.DraftRun, file string, decode Decode, saved func() (api.Function, error)) (warning string, _ error) {
	p, f, err := openFunction(file, decode)
	switch {
	case err != nil: // such as a faulty belfry.toml, or a copy without the files that it includes
		return fmt.Sprintf("the draft uses the saved files and settings: %v", err), nil
	case f.File == "":
		return "", nil
	}

	if err := p.refuseIgnored(ctx, []Function{f}, f.File); err != nil {
		return "", err
	}

	function, err := saved()
	if err != nil {
		return "", err
	}

	changed := f.changesSince(function.Applied, isInProject(file))
	if len(f.Files) > 0 || changed["files"] != nil {
		draft.Files = &f.Files
	}
	if f.Lock != "" || changed["lock"] != nil && !f.hasPackages() {
		draft.Lock = cmp.Or(draft.Lock, &f.Lock)
	}

	settings := api.Fields{}
	for _, field := range api.DraftSettings() {
		if changed[field] != nil {
			settings[field] = changed[field]
		}
	}
	if len(settings) > 0 {
		draft.Settings = settings
	}

	if changed["pool"] != nil && cmp.Or(f.Pool, api.DefaultPool) != function.Pool {
		return "the draft runs in the function's saved pool: a new pool takes effect with belfry apply", nil
	}
	return "", nil
}

// changesSince returns the fields in which a function's files differ from the last apply, which may be nil. A missing field
// counts only if the files are complete, since the project's defaults may have it.
func (f *Function) changesSince(last *api.Applied, complete bool) api.Fields {
	if last == nil {
		return f.Fields
	}

	changed := api.Fields{}
	hashes := f.Fields.Hashes()
	for field, value := range f.Fields {
		if hashes[field] != last.Sent[field] {
			changed[field] = value
		}
	}

	for field := range last.Sent {
		if complete && f.Fields[field] == nil {
			changed[field] = reset(field)
		}
	}
	return changed
}

func isInProject(file string) bool {
	file, _ = filepath.Abs(file) // ReadFunction reports a failure
	_, err := os.Stat(filepath.Join(dirOf(file), manifest))
	return err == nil
}
