package search

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kljensen/snowball/english"
)

// contractions spells out negations, as the manual does.
var contractions = strings.NewReplacer(
	"can't", "cannot", "won't", "does not", "n't", " not",
	"can’t", "cannot", "won’t", "does not", "n’t", " not",
)

// wordsOf splits a text into lower-case words. --keep-steps and keep_steps have the same two.
func wordsOf(text string) []string {
	return strings.FieldsFunc(contractions.Replace(strings.ToLower(text)), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// isFiller recognizes the words of a question that do not name its topic. The usual lists also drop once, out and down.
func isFiller(word string) bool {
	switch word {
	case "a", "an", "the", "of", "to", "in", "on", "for", "and", "or", "with", "is", "are", "be", "it", "its", "this", "that",
		"i", "we", "you", "my", "our", "your", "how", "what", "do", "does", "can", "s",
		"me", "am", "there", "which", "should", "would", "could", "want", "please", "something", "someone", "somebody":
		return true
	}
	return false
}

// stem gives retry, retries and retried the same form, and also a word of the manual and its usual synonyms.
func stem(word string) string {
	switch short := english.Stem(word, true); short {
	case "job", "task":
		return "run"
	case "email":
		return "mail"
	case "folder":
		return "directori"
	case "remov":
		return "delet"
	case "app":
		return "applic"
	case "db":
		return "databas"
	case "edit":
		return "chang"
	default:
		return short
	}
}

// termsOf returns the stems of words without the fillers.
func termsOf(words []string, stem func(string) string) (terms []string) {
	for _, word := range words {
		if !isFiller(word) {
			terms = append(terms, stem(word))
		}
	}
	return terms
}

// withPairs adds each two neighbouring terms as a further term, so that "rate limit" prefers texts that have the phrase.
func withPairs(terms []string) []string {
	all := slices.Clone(terms)
	for n := 1; n < len(terms); n++ {
		all = append(all, terms[n-1]+" "+terms[n])
	}
	return all
}

func isPair(term string) bool { return strings.Contains(term, " ") }
