package project

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

// hiddenCharacter matches the spaces, invisible characters and combining accents by which strings differ that look equal.
// It leaves out the joiners and the wide space, which emoji and several languages need.
var hiddenCharacter = regexp.MustCompile(`[\x{a0}\x{ad}\x{2000}-\x{200b}\x{202f}\x{2060}\x{feff}\x{300}-\x{36f}\x{3099}\x{309a}]`)

// Warnings lists the places at which valid files likely say something else than their author sees, and the settings of
// the application that Belfry does not support.
func (p *Project) Warnings() (warnings []string) {
	specs := p.functionSpecs()
	found := slices.Concat(p.settings.doc.warnings, p.missingData(specs), p.unfitHandlers(specs))
	for _, e := range p.entries {
		if e.function == nil {
			continue
		}
		if e.doc != p.settings.doc {
			found = append(found, e.doc.warnings...)
		}

		if warning := e.function.warningOnUVLock(); warning != "" {
			found = append(found, faultf(e.function.File+uvLockEnding, 1, api.Invalid, "%s", warning))
		}

		block, _ := script.Parse(e.function.Code) // a wrong block is reported as a fault
		if stray, ok := errors.AsType[Fault](checkComments(e.function.File, e.function.Code, block)); ok {
			found = append(found, stray)
		}
	}

	for _, f := range found {
		warnings = append(warnings, fmt.Sprintf("%s: %s", f.place(), f.Message))
	}
	return append(warnings, p.app.warnings...)
}

// checkString warns of a hidden character. The value stays as TOML defines it, since stored records may have that very name.
func (d *document) checkString(path string, value *unstable.Node) {
	written := d.text[value.Raw.Offset:][:value.Raw.Length]
	hidden := hiddenCharacter.FindString(written)
	if hidden == "" {
		return
	}

	character := cmp.Or(script.Lookalike(hidden), "an accent as a separate character: type the letter again")
	line := d.lineAt(int(value.Raw.Offset))
	d.warnings = append(d.warnings, faultf(d.file, line, api.Invalid, "%s has %s, or keep it as %+q", path, character, hidden))
}
