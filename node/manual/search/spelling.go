package search

import (
	"slices"
	"strings"
	"unicode"

	"github.com/xrash/smetrics"
)

const (
	// prefixBytesMin is the length from which an unfinished word is completed.
	prefixBytesMin = 3
	// The lengths from which a word may have one typing mistake, or two. Shorter words resemble too many others.
	oneMistakeBytesMin  = 4
	twoMistakesBytesMin = 9
	// correctionsMax bounds the work for a pasted text, since each unknown word is compared with all words of the manual.
	correctionsMax = 8
)

// correct replaces the words that the manual does not have. The last word may be unfinished, and any may be mistyped.
func (x *index) correct(words []string) []string {
	corrected := slices.Clone(words)
	corrections := 0

	for n, word := range words {
		if corrections == correctionsMax {
			break
		}
		if isFiller(word) || x.postings[x.stem(word)] != nil {
			continue
		}

		corrected[n] = x.intended(word, n == len(words)-1)
		corrections++
	}
	return corrected
}

// intended returns the word of the manual that an unknown word most likely means, or else the word itself.
func (x *index) intended(word string, isLast bool) string {
	if isLast && len(word) >= prefixBytesMin {
		completed := x.mostFrequent(func(known string) bool { return strings.HasPrefix(known, word) })
		if completed != "" {
			return completed
		}
	}

	for mistakes := 1; mistakes <= mistakesAllowed(word); mistakes++ {
		similar := x.mostFrequent(func(known string) bool { return beginsAlike(word, known) && isWithin(mistakes, word, known) })
		if similar != "" {
			return similar
		}
	}
	return word
}

// mostFrequent returns the fitting word that most sections have, or "".
func (x *index) mostFrequent(fits func(word string) bool) (best string) {
	for word, term := range x.stems {
		if !fits(word) {
			continue
		}

		lead := len(x.postings[term]) - len(x.postings[x.stems[best]])
		if lead > 0 || lead == 0 && word < best {
			best = word
		}
	}
	return best
}

func mistakesAllowed(word string) int {
	switch {
	case len(word) < oneMistakeBytesMin, strings.ContainsFunc(word, unicode.IsDigit): // a similar number means something else
		return 0
	case len(word) < twoMistakesBytesMin:
		return 1
	default:
		return 2
	}
}

// beginsAlike keeps "boss" from becoming "loss". A short word with another first letter is usually another word.
func beginsAlike(word, known string) bool {
	const shortBytesMax = 5
	return len(word) > shortBytesMax || word[0] == known[0]
}

// isWithin reports whether a number of mistakes explain the difference of two words. A mistake is a wrong, missing or
// extra letter. Swapped letters are one mistake, although their edit distance is 2.
func isWithin(mistakes int, a, b string) bool {
	if len(a) > len(b)+mistakes || len(b) > len(a)+mistakes {
		return false
	}

	distance := smetrics.WagnerFischer(a, b, 1, 1, 1)
	return distance <= mistakes || distance == 2 && slices.Equal(slices.Sorted(slices.Values([]byte(a))), slices.Sorted(slices.Values([]byte(b))))
}
