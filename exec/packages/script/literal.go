package script

import "strings"

// Literals returns the strings by which code, or a Python module among its files, may call or schedule a function. These are
// all texts between two equal quotes in a line, except in comment lines and the names of steps.
func Literals(code string, files map[string]string) map[string]bool {
	literals := map[string]bool{}
	addLiterals(literals, code)

	for path, text := range files {
		if strings.HasSuffix(path, ".py") {
			addLiterals(literals, text)
		}
	}
	return literals
}

func addLiterals(literals map[string]bool, code string) {
	for line := range strings.Lines(code) {
		if strings.HasPrefix(strings.TrimSpace(line), "#") {
			continue
		}

		for _, quote := range []string{`"`, "'"} {
			if !strings.Contains(line, quote) {
				continue
			}

			parts := strings.Split(line, quote)
			for n := 1; n < len(parts)-1; n++ {
				if !strings.HasSuffix(parts[n-1], "step(") {
					literals[parts[n]] = true
				}
			}
		}
	}
}
