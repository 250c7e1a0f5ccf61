package projection

import (
	"hash/fnv"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/internal/traceback"
)

// failureWords is how many words of an error tell it from others. Long messages go on with data.
const failureWords = 30

// failureOf returns a number that the same error has in every run, and that is never 0. It hashes the type and the
// words of the message, without what varies: numbers, ids, addresses, paths and quoted values.
func failureOf(e *eventlog.Error) uint32 {
	h := fnv.New32a()
	write := func(word string) { _, _ = h.Write(append([]byte(word), 0)) } // a hash never refuses
	write(e.Type)
	rest := e.Message
	for n := 0; n < failureWords && rest != ""; {
		var word string
		if word, rest = nextWord(rest); word != "" {
			write(word)
			n++
		}
	}
	return max(h.Sum32(), 1)
}

// failureHashes returns the FailureGroup and the MessageHash of the job's Entry.
func (job *Job) failureHashes() (group, message uint32) {
	if job.Status != Failed || job.Live.Run == nil || job.Live.Run.Error == nil {
		return 0, 0
	}

	e := job.Live.Run.Error
	place := traceback.PlaceOf(e.Type, e.Traceback, e.Place)
	return hashText(strconv.FormatUint(uint64(job.Failure), 10) + "\n" + place.Key()), hashText(e.Message)
}

// FailurePlace names the last frame of an error in the function's own code, such as "lib/crm.py, line 7, in fetch". It is ""
// if the error has none.
func FailurePlace(e *eventlog.Error) string {
	return traceback.PlaceOf(e.Type, e.Traceback, e.Place).String()
}

func hashText(text string) uint32 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(text)) // a hash never refuses
	return h.Sum32()
}

const (
	quotes    = "'\"`"
	separator = " \t\r\n()[]{}<>,;" + quotes
)

// nextWord cuts off the beginning of a message. It returns "" for what does not tell one error from another.
func nextWord(message string) (word, rest string) {
	if message[0] >= utf8.RuneSelf { // these languages may have no spaces
		_, size := utf8.DecodeRuneInString(message)
		return message[:size], message[size:]
	}
	if strings.IndexByte(quotes, message[0]) >= 0 {
		if end := closingQuote(message); end > 0 {
			return "", message[end+1:]
		}
	}
	end := 0
	for end < len(message) && message[end] < utf8.RuneSelf && (strings.IndexByte(separator, message[end]) < 0 || isApostrophe(message, end)) {
		end++
	}
	if end == 0 {
		return "", message[1:]
	}
	word = strings.Trim(message[:end], ".:!?")
	if strings.ContainsAny(word, `0123456789@/\`) || !strings.ContainsFunc(word, isLetter) {
		word = ""
	}
	return word, message[end:]
}

// isApostrophe tells the apostrophe in "can't" from a quote, such as those in b'x'.
func isApostrophe(message string, at int) bool {
	return message[at] == '\'' && at > 1 && isLetter(rune(message[at-1])) && at+1 < len(message) && isLetter(rune(message[at+1]))
}

// closingQuote returns the place of the quote that closes the first one, or -1.
func closingQuote(message string) int {
	for n := 1; n < len(message); n++ {
		if message[n] == message[0] && !isApostrophe(message, n) {
			return n
		}
	}
	return -1
}

func isLetter(c rune) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
