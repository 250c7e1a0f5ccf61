package rehearsal

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
)

// enqueuer responds to the Python client. It checks items and stores none, so their functions need not be in the script.
type enqueuer struct {
	run, user string
	now       eventlog.Time
	show      func(*api.Item)
}

func (e enqueuer) respond(request wire.Item) (wire.CallbackResult, error) {
	var response any
	var err error
	if request.Operation == "item.create_many" {
		response, err = e.createMany(request.RequestID, request.Data)
	} else {
		response, err = e.create(command.NewSingleItem, request.RequestID, request.Data)
	}
	if err != nil {
		return refusal(err), nil
	}

	body, err := json.Marshal(response)
	return wire.CallbackResult{Response: &wire.Response{Body: body}}, err
}

func (e enqueuer) createMany(requestID string, body jsontext.Value) (any, error) {
	in, err := command.Decode[api.ItemsInput](body)
	if err != nil {
		return nil, err
	}

	results := make([]any, len(in.Items))
	for n, fields := range in.Items {
		results[n], err = e.create(newListedItem, fmt.Sprint(requestID, "/", n), fields)
		if err != nil {
			results[n] = api.ErrorBody{Error: api.AsError(err)}
		}
		if err != nil && in.StopAtError {
			results = results[:n+1]
			break
		}
	}
	return map[string]any{"results": results}, nil
}

// itemReader makes the command for an item of a request.
type itemReader func(by command.By, request command.Body, id string) (command.Create, error)

func newListedItem(by command.By, request command.Body, id string) (command.Create, error) {
	return command.NewCreateOf(by, eventlog.EntityItem, request, id)
}

func (e enqueuer) create(read itemReader, requestID string, body jsontext.Value) (*api.Item, error) {
	by := command.By{Now: e.now, Zones: new(zone.Database).Load}
	c, err := read(by, command.ReadBody(body), command.ScheduledID(e.run, e.now, requestID))
	if err != nil {
		return nil, err
	}

	item := &api.Item{Status: api.Queued, ItemSpec: *c.Item(), RunningUser: eventlog.Ref{ID: e.user}}
	item.ID = c.ID
	item.Name = cmp.Or(c.Name(), item.Function.Name, item.Function.ID)
	item.ScheduledBy = e.run

	e.show(item)
	return item, nil
}

// showItem adds an enqueued item to the timeline.
func (a *attempt) showItem(item *api.Item) {
	a.takeOutput(wire.Step{})
	a.play.tell(a.run, Entry{What: Scheduled, Name: item.Name, Until: new(a.play.report.since(item.RunDateTime)), Result: item.Data})
}
