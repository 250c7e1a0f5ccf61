package query

import (
	"context"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// logPage collects the lines of an answer.
type logPage struct {
	answer *api.RunLogs
	at     OutputPlace
	waits  bool // the caller reads again, so lines that cannot be read now are not lost yet
	size   int
	full   bool          // there are more lines
	late   time.Duration // how long the rest of the output may still take to arrive
	// changed: lines that may still change have done so since the place.
	changed bool
}

// take takes a line, unless the page is full.
func (p *logPage) take(l wire.LogLine) bool {
	number, line := l.N, logLine(l)
	if number <= p.at.Line {
		return true
	}
	if p.size += lineSize(line); p.size > api.PageBytesMax {
		p.full = true
		return false
	}
	switch number - p.at.Line {
	case 1:
	case 2:
		p.answer.Miss(fmt.Sprintf("line %d", number-1))
	default:
		p.answer.Miss(fmt.Sprintf("lines %d to %d", p.at.Line+1, number-1))
	}
	if l.LeftOut > 0 {
		p.answer.LeftOut = &api.LeftOut{Line: len(p.answer.Lines), Lines: l.LeftOut, Bytes: l.LeftOutBytes}
	}
	p.answer.Lines = append(p.answer.Lines, line)
	p.at.Line = number
	return true
}

func logLine(l wire.LogLine) eventlog.LogLine {
	return eventlog.LogLine{Time: eventlog.TimeOf(l.Time), Stream: l.Stream, Text: l.Text, Extra: l.Extra}
}

// lineSize returns the maximum size of a line as JSON, where a control character takes six bytes.
func lineSize(line eventlog.LogLine) int {
	size := len(line.Text) + len(line.ExtraJSON()) + 100
	for n := range len(line.Text) {
		switch c := line.Text[n]; {
		case c < ' ':
			size += 5
		case c == '"', c == '\\':
			size++
		}
	}
	return size
}

// fill adds the lines of an attempt after the page's place: first those in the event that ended it,
// then those in Output. It reports whether the page has all lines. ended is nil for an open attempt.
func (p *logPage) fill(ctx context.Context, rd *Reader, of Printed, ended *attemptEnd) (whole bool) {
	if ended != nil {
		for n, line := range ended.Logs {
			if !p.take(wire.LogLine{Time: line.Time.Std(), Stream: line.Stream, Text: line.Text, Extra: line.Extra, N: n + 1}) {
				return false
			}
		}
		if ended.reported && !ended.LogsTruncated {
			return true
		}
	}
	end := false
	var err error
	if rd.output != nil && of.Executor != "" {
		if end, err = p.read(ctx, rd.output, of, ended); err != nil {
			rd.logger.Warn("the output of a run cannot be read: callers that follow it wait", "run", of.Run, "error", err)
		}
	}
	switch {
	case p.full:
		return false
	case ended == nil && err != nil && !p.waits:
		p.missRest(err)
		return true
	case ended == nil, end, err == nil && !ended.reported:
		return true
	}
	if late := outputLate - time.Since(ended.at.Std()); late > 0 && late <= outputLate && rd.output != nil {
		p.late = late
		return false
	}
	p.missRest(err)
	return true
}

// missRest notes that the lines after the page's place are missing. After an error of Output they are not lost: its
// stream may be electing a leader.
func (p *logPage) missRest(err error) {
	rest := fmt.Sprintf("everything after line %d", p.at.Line)
	if err != nil {
		rest += ", which cannot be read now"
	}
	p.answer.Miss(rest)
}

// read adds what Output has after the page's place. It reports whether the output ends there.
func (p *logPage) read(ctx context.Context, output Output, of Printed, ended *attemptEnd) (end bool, err error) {
	var live []wire.LogLine
	var seq uint64
	if ended == nil || !ended.reported { // before the lines, so that the place does not skip any
		if live, seq, err = output.ReadLive(ctx, of); err != nil {
			return false, err
		}
	}
	at, end, err := output.Read(ctx, of, p.at, p.take)
	p.at.Seq = at.Seq
	if err != nil || p.full {
		return end, err
	}
	if ended != nil { // the executor was lost, so these lines do not change any more
		for _, l := range live {
			p.take(l)
		}
		return end, nil
	}
	for _, l := range live {
		p.answer.Live = append(p.answer.Live, logLine(l))
	}

	if seq == 0 {
		checksum := checksumOf(live)
		p.changed = checksum != p.at.live
		p.at.live = checksum
		return end, nil
	}
	p.changed = seq >= p.at.Seq
	p.at.Seq = max(p.at.Seq, seq+1)
	return end, nil
}

// checksumOf tells whether live lines that are in no stream have changed. It is 0 without any.
func checksumOf(live []wire.LogLine) (checksum uint32) {
	for _, l := range live {
		checksum = crc32.Update(checksum, crc32.IEEETable, []byte(l.Text+"\n"))
	}
	return checksum
}
