package itemcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/textfile"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/batchfile"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/itemfile"
)

const (
	// FailedPartsMax is how many parts may fail in a row. Then the rest is not sent.
	FailedPartsMax = 3
	// askAgainMax is how many items are sent again at once. Belfry reads each item that has ended from its log, so
	// a request with many of them can time out.
	askAgainMax = 100
)

type createManyOptions struct {
	file        *string
	due         dueOptions
	dateOrder   string
	timeOfDay   string
	strictTypes bool
	textCells   bool
}

// createItems is item create-many. It sends a large file in parts.
func createItems() cmdkit.Command {
	var opts createManyOptions
	return cmdkit.Command{
		Name: "create-many", Usage: "create the scheduled items in a CSV or JSON file", Argument: "[FILE]",
		Example: `belfry item create-many leads.csv
belfry item create-many items.json
echo '[{"name": "greet", "run_date_time": "2099-12-24T18:00:00Z", "function": "hello"}]' | belfry item create-many -`,
		Notes: `FILE is CSV, a JSON array or JSON lines; - is standard input. The first line of CSV names the fields:
name, run_date_time or after, and function, and if needed description, time_zone, key, again,
automation, running_user, priority, retry, start_within and id.
A column data.KEY contains the argument KEY. Its cells take the type of the parameter's annotation: bool,
int, float, list or dict. Other cells stay strings, and with --text-cells all do.
A column data contains arguments as JSON.

Each item is stored or refused separately. After a failure, or when you have corrected the file,
run the same command again: it stores what is missing. Belfry recognizes an item by its content, so
it stores no item twice. If you change it in the file, it is a new item: cancel the
old one.

If an item was due more than a day ago, nothing is stored: its year may be wrong. To run such
items at once, add --overdue.

To store the same file a second time, add --request-id with an id of your choice. Each id
stores the file once.`,
		Flags: bind.Flags{
			opts.due.zoneFlag("times without an offset"),
			bind.String(&opts.dateOrder, "date-order", "the `ORDER` of dates such as 1/5/2099: dmy or mdy (default: refuse them)").NoFilter(),
			bind.String(&opts.timeOfDay, "time-of-day", "the `TIME` for dates without one, such as 09:00 (default: refuse them)").NoFilter(),
			bind.Bool(&opts.strictTypes, "strict-types", "store nothing if a cell does not fit the type of its parameter"),
			bind.Bool(&opts.textCells, "text-cells", "pass the cells of data.KEY as strings, whatever the types of their parameters"),
			opts.due.overdueFlag(),
			bind.OptionalString(&opts.file, "file", "").Hidden(), // the old way to name the file
		},
		Run: opts.run,
	}
}

func (o *createManyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if o.textCells && o.strictTypes {
		return cmderr.Usagef("--text-cells converts no cell, so --strict-types has nothing to check: leave one out")
	}

	file, err := o.read(ctx, s)
	if err != nil {
		return err
	}
	for _, change := range file.ClockChanges {
		s.Term.Note("%s", change)
	}

	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	if err := o.applyTypes(ctx, s, c, file); err != nil {
		return err
	}

	sent := &itemResults{file: &file.File, term: s.Term, json: s.JSON, textCells: o.textCells}
	err = storeAll(ctx, c, sent)
	if file.ReadAsUTC && sent.stored > 0 {
		s.Term.Note("times without an offset were read as UTC: if they are local, cancel these items before you run the command again with --time-zone")
	}
	return err
}

func (o *createManyOptions) read(ctx context.Context, s *cmdkit.Session) (*itemfile.File, error) {
	path := s.Arg()
	if o.file != nil {
		path = *o.file
	}
	if path == "" || s.Arg() != "" && o.file != nil {
		return nil, cmderr.Usagef("create-many needs one FILE: see belfry item create-many --help")
	}

	cfg, err := s.Conn.Config()
	if err != nil {
		return nil, err
	}

	s.Term.Progress("reading %s", path)
	defer s.Term.EndProgress()
	return textfile.UntilInterrupted(ctx.Done(), func() (*itemfile.File, error) { return o.readFile(s, path, cfg.WithDefaults().User) })
}

// storeAll sends the items of a file part by part and prints the results. It goes on after a failed part.
func storeAll(ctx context.Context, c *client.Client, sent *itemResults) error {
	inARow := 0
	var err error
	for _, part := range batchfile.Parts(sent.file.Rows) {
		if inARow < FailedPartsMax {
			var answer manyAnswer
			answer, err = askUntilSettled(ctx, c, part)
			if err == nil {
				inARow = 0
				if err := sent.add(part, answer); err != nil {
					return err
				}
				continue
			}
			if ctx.Err() != nil {
				sent.term.EndProgress()
				return fmt.Errorf("interrupted: %s: run the command again to continue", sent.summary())
			}
			inARow++
		}
		if err := sent.addFailed(part, err); err != nil {
			return err
		}
	}
	return sent.end()
}

// manyAnswer is an api.ItemResults with the JSON of the records.
type manyAnswer struct {
	Results  []jsontext.Value `json:"results"`
	Existing []int            `json:"existing,omitzero"`
	failed   bool             // there was no answer
}

func askMany(ctx context.Context, c *client.Client, part []batchfile.Row) (manyAnswer, error) {
	items := make([]jsontext.Value, len(part))
	for n, r := range part {
		items[n] = r.Item
	}
	raw, err := c.Ask(ctx, "item", "create_many", api.ItemsInput{Items: items})
	if apiErr, ok := errors.AsType[*api.Error](err); ok && apiErr.Code == api.TooLarge && len(part) == 1 {
		apiErr.Message = fmt.Sprintf("the item has %d bytes, and its data may have %d: store it elsewhere and pass a reference", len(items[0]), api.DataBytesMax)
		refused, _ := json.Marshal(api.ErrorBody{Error: apiErr}) // strings only
		return manyAnswer{Results: []jsontext.Value{refused}}, nil
	} else if ok && apiErr.Code == api.Timeout {
		err = errors.New("no response in time") // the API's text is about single requests
	}
	if err != nil {
		return manyAnswer{}, err
	}
	answer, err := lenient.Decode[manyAnswer](raw)
	if err == nil && len(answer.Results) != len(part) {
		err = fmt.Errorf("%d items have %d results", len(part), len(answer.Results))
	}
	return answer, err
}

// askUntilSettled is askMany. It sends the items that timed out again, in small groups, until a group gets no further.
func askUntilSettled(ctx context.Context, c *client.Client, part []batchfile.Row) (manyAnswer, error) {
	answer, err := askMany(ctx, c, part)
	if err != nil {
		return answer, err
	}
	var open []int // places
	for n, raw := range answer.Results {
		if unsettled(raw) {
			open = append(open, n)
		}
	}
	for places := range slices.Chunk(open, askAgainMax) {
		group := make([]batchfile.Row, len(places))
		for n, place := range places {
			group[n] = part[place]
		}
		again, err := askMany(ctx, c, group)
		if err != nil || !slices.ContainsFunc(again.Results, func(raw jsontext.Value) bool { return !unsettled(raw) }) {
			break // the items keep their errors
		}
		for n, place := range places {
			answer.Results[place] = again.Results[n]
		}
		for _, n := range again.Existing {
			answer.Existing = append(answer.Existing, places[n])
		}
	}
	return answer, nil
}

// unsettled reports whether the result of an item is an error that may pass.
func unsettled(raw jsontext.Value) bool {
	r, err := lenient.Decode[api.ErrorBody](raw)
	return err == nil && r.Error != nil && r.Error.Outcome() != api.Rejected
}

// failedAnswer makes the results of a part without an answer.
func failedAnswer(part []batchfile.Row, err error) manyAnswer {
	apiErr, ok := errors.AsType[*api.Error](err)
	if !ok {
		apiErr = api.Errorf(api.Timeout, "", "%v", err)
	}
	raw, _ := json.Marshal(api.ErrorBody{Error: apiErr}) // strings only
	return manyAnswer{Results: slices.Repeat([]jsontext.Value{raw}, len(part)), failed: true}
}
