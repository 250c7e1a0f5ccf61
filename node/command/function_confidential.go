package command

import (
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/signature"
)

// argumentName also allows the keys of **kwargs that come from a form or a header, such as reset-code.
var argumentName = regexp.MustCompile(`^[^\s\pC,*]+$`)

// checkConfidential refuses a name that protects nothing, such as a misspelled one. It reports that for new code too, since a
// renamed parameter would be stored in plain text.
func (f *functionDraft) checkConfidential() (faults []error) {
	if len(f.Confidential) == 0 {
		f.Confidential = nil // so that events leave out an empty list
		return nil
	}
	if len(f.Confidential) > api.ConfidentialMax {
		return []error{api.Errorf(api.TooLarge, "confidential", "confidential has %d names, more than %d: put the values into one argument", len(f.Confidential), api.ConfidentialMax)}
	}

	parameters := signature.Of(&f.FunctionSpec)
	for _, name := range f.Confidential {
		isReserved := slices.Contains([]string{signature.Envelope, signature.DjangoArgs}, name)
		faults = append(faults, must(argumentName.MatchString(name) && len(name) <= taskNameLengthMax && !isReserved, api.Invalid, "confidential",
			"%s is not the name of an argument: write each like reset_code", show(name)))

		for _, field := range []string{"confidential", "code", "task"} {
			faults = append(faults, must(parameters.MayTake(name), api.Invalid, field,
				"confidential has %s, but the function takes no argument of that name: list the names of its confidential parameters there", show(name)))
		}
	}
	return faults
}
