package query

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// matchPathMax bounds the path of a match, in characters. Names in data may be as long as the data.
const matchPathMax = 100

// SearchRuns answers run.search.
func (rd *Reader) SearchRuns(ctx context.Context, by Caller, in api.RunSearch) (Page, error) {
	text, err := rd.newTextSearch(ctx, by, in.Text, in.Argument)
	if err != nil {
		return Page{}, err
	}
	return rd.listRuns(ctx, by, in.RunList, text)
}

// SearchItems answers item.search.
func (rd *Reader) SearchItems(ctx context.Context, by Caller, in api.ItemSearch) (Page, error) {
	text, err := rd.newTextSearch(ctx, by, in.Text, in.Argument)
	if err != nil {
		return Page{}, err
	}
	return rd.listItems(ctx, by, in.ItemList, text)
}

// textSearch finds a text in jobs, for one request. Each of its methods returns nil if the text is not there.
type textSearch struct {
	reader  *Reader
	pattern *textPattern
	// A text such as customer.id=5 also matches as the filter where does. path is "" for other texts.
	path, value string
	// argument is the text if only a whole argument matches; else "".
	argument string
	titles   *titleSearch
	// incomplete names the first run that could not be searched completely.
	incomplete string
}

func (rd *Reader) newTextSearch(ctx context.Context, by Caller, text string, isArgument bool) (*textSearch, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return nil, api.Errorf(api.Invalid, "text", "text is empty: give the text to find, such as ann@example.com")
	}
	if length := utf8.RuneCountInString(text); length > api.SearchTextMax {
		return nil, api.Errorf(api.Invalid, "text", "text has %d characters: give at most %d", length, api.SearchTextMax)
	}

	t := &textSearch{reader: rd, pattern: newTextPattern(text), titles: rd.newTitleSearch(ctx, by, text)}
	if isArgument {
		t.argument = text
	}
	if path, value, ok := strings.Cut(text, "="); ok {
		t.path = path
		t.value = value
	}
	return t, nil
}

// inStore searches the row of a job, and its steps. The job has only the fields of Snapshot.Contents.
func (t *textSearch) inStore(v *snapshot, job *projection.Job) *api.TextMatch {
	if t.argument != "" {
		return t.inArguments(job)
	}

	if match := t.inRow(job); match != nil {
		return match
	}

	for step := range v.Steps(job) {
		if match := t.inStep(&step.RunStep); match != nil {
			match.Step = step.Name
			return match
		}
	}

	return t.titles.inCall(job)
}

func (t *textSearch) inArguments(job *projection.Job) *api.TextMatch {
	data := t.titles.calls.Data(job)

	if t.inJSON("data", data) != nil { // this rules out most jobs, and is faster
		if match := asArgument(data, t.argument); match != nil {
			return match
		}
	}
	return cmp.Or(t.atPath(data), t.titles.asArguments(job))
}

func asArgument(data jsontext.Value, text string) *api.TextMatch {
	path, found := title.FindArgument(encrypted.Mask(data), text)
	if !found {
		return nil
	}
	return &api.TextMatch{Field: "data", Path: api.Cut(path, matchPathMax), Excerpt: text}
}

func (t *textSearch) inRow(job *projection.Job) *api.TextMatch {
	live := job.Live
	data := t.titles.calls.Data(job)

	match := cmp.Or(
		t.inString("name", job.Name),
		t.inString("key", job.Key),
		t.inString("description", live.Description),
		t.atPath(data),
		t.inJSON("data", data),
		t.inString("cancel_reason", live.CancelReason),
		t.inFiles(live.Files),
	)
	if match != nil || live.Run == nil {
		return match
	}
	return cmp.Or(t.inJSON("result", live.Run.Result), t.inError(live.Run.Error), t.inLines(live.Run.Ended.Logs))
}

func (t *textSearch) inFiles(files []projection.File) *api.TextMatch {
	for _, file := range files {
		if match := t.inString("file_name", file.Name); match != nil {
			return match
		}
	}
	return nil
}

func (t *textSearch) inStep(step *eventlog.RunStep) *api.TextMatch {
	if step.Choices { // users never see these
		return nil
	}

	for _, failure := range step.Failures {
		if match := t.inError(&eventlog.Error{Type: failure.Type, Message: failure.Message}); match != nil {
			return match
		}
	}
	return cmp.Or(t.inString("name", step.Name), t.inJSON("result", step.Result), t.inError(step.Error), t.inLines(step.Logs))
}

func (t *textSearch) inError(failure *eventlog.Error) *api.TextMatch {
	if failure == nil {
		return nil
	}
	return cmp.Or(t.inString("error", failure.Type+": "+failure.Message), t.inString("error", failure.Traceback))
}

func (t *textSearch) inLines(lines []eventlog.LogLine) *api.TextMatch {
	for _, line := range lines {
		if match := t.inLine(line.Text, line.ExtraJSON()); match != nil {
			return match
		}
	}
	return nil
}

// inLine ignores colours, which may change in the middle of the text.
func (t *textSearch) inLine(line string, extra jsontext.Value) *api.TextMatch {
	if extra != nil {
		line += "  " + string(extra)
	}
	return t.inString("output", ansi.Plain(line))
}

func (t *textSearch) inString(field, s string) *api.TextMatch {
	excerpt, found := t.pattern.Find(encrypted.MaskString(s))
	if !found {
		return nil
	}
	return &api.TextMatch{Field: field, Excerpt: excerpt}
}

func (t *textSearch) inJSON(field string, value jsontext.Value) *api.TextMatch {
	path, excerpt, found := t.pattern.FindInJSON(encrypted.Mask(value))
	if !found {
		return nil
	}
	return &api.TextMatch{Field: field, Path: api.Cut(path, matchPathMax), Excerpt: excerpt}
}

func (t *textSearch) atPath(data jsontext.Value) *api.TextMatch {
	if t.path == "" || !matches(api.Where{t.path: t.value}, data) {
		return nil
	}
	return &api.TextMatch{Field: "data", Path: t.path, Excerpt: t.value}
}
