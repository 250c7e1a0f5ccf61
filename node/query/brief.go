package query

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// briefBytesMax is the largest content that a brief list keeps. With all contents at this size, a page still has about
	// api.PageDefault records.
	briefBytesMax = 1 << 10
	// excerptLengthMax is how many characters remain of a larger result or error message: enough for a row of a table.
	excerptLengthMax = 200
)

// omitted names the fields that a record of a brief list leaves out or shortens. Its methods change no value in place,
// since records share them with their jobs.
type omitted []string

func abridgeItem(item *api.Item) {
	var fields omitted
	if fields.addIfLarge("description", len(item.Description)) {
		item.Description = ""
	}
	if fields.addIfLarge("data", len(encrypted.Mask(item.Data))) {
		item.Data = jsontext.Value("{}") // clients rely on an object
	}

	item.Result, item.ResultExcerpt = fields.ofResult(item.Result)
	item.Error = fields.ofError(item.Error)
	item.Omitted = fields
}

func abridgeRun(run *api.Run) {
	var fields omitted
	if fields.addIfLarge("data", len(encrypted.Mask(run.Data))) {
		run.Data = nil
	}
	if fields.addIfLarge("logs", len(api.JSON(run.Logs))) {
		run.Logs = []eventlog.LogLine{}
	}

	run.Result, run.ResultExcerpt = fields.ofResult(run.Result)
	run.Error = fields.ofError(run.Error)
	run.Omitted = fields
}

func (o *omitted) addIfLarge(field string, bytes int) (added bool) {
	if bytes <= briefBytesMax {
		return false
	}

	*o = append(*o, field)
	return true
}

func (o *omitted) ofResult(result jsontext.Value) (kept jsontext.Value, excerpt string) {
	result = encrypted.Mask(result)
	if o.addIfLarge("result", len(result)) {
		return nil, api.Cut(string(result[:briefBytesMax]), excerptLengthMax)
	}
	return result, ""
}

func (o *omitted) ofError(whole *eventlog.Error) *eventlog.Error {
	if whole == nil {
		return nil
	}

	kept := *whole
	if o.addIfLarge("error.message", len(kept.Message)) {
		kept.Message = api.Cut(kept.Message, excerptLengthMax)
	}
	if o.addIfLarge("error.traceback", len(kept.Traceback)) {
		kept.Traceback = ""
	}
	return &kept
}
