package webhook

import (
	"cmp"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
)

// Warnings lists the risks in the options of a hook.
func Warnings(spec eventlog.HookSpec) (warnings []string) {
	const risk = "so the URL alone lets a sender in"

	switch v, known := FindVendor(spec.Vendor); {
	case !known || spec.Signature != "":
	case v.Signature != "":
		warnings = append(warnings, fmt.Sprintf("the signature check is off, %s: set signature to %s, and name its secret", risk, v.Signature))
	default:
		advice := cmp.Or(v.Advice, "confirm important events through the vendor's API")
		warnings = append(warnings, fmt.Sprintf("Belfry checks no signature of %s, %s: keep it secret, and %s", v.Name, risk, advice))
	}

	for _, name := range SplitNames(spec.Headers) {
		if mayBeCredential(name) {
			warnings = append(warnings, fmt.Sprintf("the audit log keeps the header %s: if it contains a credential, take it out of headers", name))
		}
	}
	return warnings
}
