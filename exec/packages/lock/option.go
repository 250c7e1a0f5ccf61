package lock

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// valueForm matches words, dates and durations.
var valueForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9:+., -]{0,63}$`)

// indexForm matches the option that names an index.
var indexForm = regexp.MustCompile(`^index=https?://[!-~]{1,500}$`)

// CheckOptions accepts keys of tool.uv with a plain value, an index or a requirement, such as "resolution=lowest".
func CheckOptions(options []string) error {
	if len(options) > RequirementsMax {
		return fmt.Errorf("tool.uv has %d values, more than %d: remove those that the code does not need", len(options), RequirementsMax)
	}

	for _, option := range options {
		key, value, _ := strings.Cut(option, "=")
		if strings.HasSuffix(key, "-dependencies") {
			if err := CheckRequirements([]string{value}); err != nil {
				return fmt.Errorf("tool.uv.%s: %w", key, err)
			}
		} else if !valueForm.MatchString(value) && !indexForm.MatchString(option) {
			return fmt.Errorf("tool.uv.%s cannot be %s: write a word or a date, as uv's manual describes", key, shown(value))
		}
	}
	return nil
}

// Values returns the values that options have for a key.
func Values(options []string, key string) (values []string) {
	for _, option := range options {
		if value, found := strings.CutPrefix(option, key+"="); found {
			values = append(values, value)
		}
	}
	return values
}

// replaces says that the lock's options override or exclude a package.
func (l Lock) replaces(name string) bool {
	replaced := slices.Concat(Values(l.Options, "override-dependencies"), Values(l.Options, "exclude-dependencies"))
	return slices.ContainsFunc(replaced, func(text string) bool {
		r, _ := parseRequirement(text)
		return r.name == name
	})
}
