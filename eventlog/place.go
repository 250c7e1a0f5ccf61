package eventlog

import (
	"encoding/json/jsontext"
	"fmt"
	"strconv"
	"strings"
)

// Place is the place of an event in the log. Its text is such as 4711.00002: the sequence of the commit, then the
// index of the event. Since the index has a fixed width, places compare as decimal numbers.
type Place struct {
	Seq   uint64
	Index int // from 0 on, or WholeCommit
}

// WholeCommit is the index of a place that is a sequence alone: all events of the commit.
const WholeCommit = -1

// placeDigits is the width of an index. A commit has fewer events, since each takes more than 100 bytes.
const placeDigits = 5

func (p Place) String() string {
	if p.Index == WholeCommit {
		return strconv.FormatUint(p.Seq, 10)
	}
	return fmt.Sprintf("%d.%0*d", p.Seq, placeDigits, p.Index)
}

// ParsePlace reads a place. It also reads an index of another width, as older releases wrote it.
func ParsePlace(text string) (Place, error) {
	seq, index, exact := strings.Cut(text, ".")
	p := Place{Index: WholeCommit}
	var err error
	if p.Seq, err = strconv.ParseUint(seq, 10, 63); err == nil && exact {
		var n uint64
		n, err = strconv.ParseUint(index, 10, 31)
		p.Index = int(n)
	}
	if err != nil {
		return Place{}, fmt.Errorf("%q is not a position in the event log", text)
	}
	return p, nil
}

// Locate returns a copy of an event, a JSON object, with its place as two more attributes: seq, the sequence of its
// commit, and place.
func Locate(event jsontext.Value, p Place) jsontext.Value {
	const added = `,"seq":,"place":""}`
	b := make(jsontext.Value, 0, len(event)+len(added)+20+20+1+placeDigits)
	b = append(b, event[:len(event)-1]...)
	b = append(b, `,"seq":`...)
	b = strconv.AppendUint(b, p.Seq, 10)
	b = append(b, `,"place":"`...)
	b = append(b, p.String()...)
	return append(b, `"}`...)
}
