package ansi

import (
	"strconv"
	"strings"
)

// style is how characters look. The zero style is that of ordinary text.
type style struct {
	letters, ground colour
	effects         effects
}

// colour is the parameters that choose it, such as "31" or "38;5;208"; "" is the terminal's own.
type colour string

// effects is a set of the parameters from 1 (bold) to 9 (struck through).
type effects uint16

// with returns the style after a control sequence with these parameters.
func (s style) with(parameters string) style {
	fields := strings.Split(parameters, ";")
	for i := 0; i < len(fields); i++ {
		n, err := strconv.Atoi(fields[i])
		switch {
		case fields[i] == "" || err == nil && n == 0:
			s = style{}
		case err != nil:
		case n <= 9:
			s.effects |= 1 << n
		case n == 22:
			s.effects &^= 1<<1 | 1<<2
		case n >= 23 && n <= 29:
			s.effects &^= 1 << (n - 20)
		case n == 39:
			s.letters = ""
		case n == 49:
			s.ground = ""
		case n == 38 || n == 48:
			size := extendedSize(fields[i:])
			if size == 0 {
				return s
			}
			chosen := colour(strings.Join(fields[i:i+size], ";"))
			if n == 38 {
				s.letters = chosen
			} else {
				s.ground = chosen
			}
			i += size - 1
		case n >= 30 && n <= 37 || n >= 90 && n <= 97:
			s.letters = colour(fields[i])
		case n >= 40 && n <= 47 || n >= 100 && n <= 107:
			s.ground = colour(fields[i])
		}
	}
	return s
}

// extendedSize returns how many parameters a colour takes that begins with 38 or 48: one of 256 colours,
// or red, green and blue. It is 0 for invalid ones.
func extendedSize(fields []string) int {
	size := 0
	switch {
	case len(fields) >= 3 && fields[1] == "5":
		size = 3
	case len(fields) >= 5 && fields[1] == "2":
		size = 5
	}
	for _, f := range fields[min(2, size):size] {
		if n, err := strconv.Atoi(f); err != nil || n < 0 || n > 255 {
			return 0
		}
	}
	return size
}

// after returns the control sequence that changes the style from before to s.
func (s style) after(before style) string {
	if s == before {
		return ""
	}
	parameters := "0"
	for n := range 10 {
		if s.effects&(1<<n) != 0 {
			parameters += ";" + strconv.Itoa(n)
		}
	}
	for _, c := range []colour{s.letters, s.ground} {
		if c != "" {
			parameters += ";" + string(c)
		}
	}
	return "\x1b[" + parameters + "m"
}
