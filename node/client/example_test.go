package client_test

import (
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// Store a function, schedule one run of it, and wait for the result.
func Example() {
	ctx := context.Background()
	c, err := client.Connect(ctx, client.Config{URL: os.Getenv("BELFRY_NATS"), Token: os.Getenv("BELFRY_TOKEN")})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer c.Close()

	_, err = c.Functions().Create(ctx, api.FunctionInput{
		Name: new("hello"),
		Code: new("def execute(current_user, to, **kwargs):\n    return 'Hello, ' + to\n"),
	})
	if err != nil {
		fmt.Println(err)
		return
	}

	item, err := c.Items().Create(ctx, api.ItemInput{
		Name:     new("greet"),
		After:    new("2s"),
		Function: &api.RefInput{IDOrName: "hello"},
		Data:     api.JSON(map[string]string{"to": "Ann"}),
	})
	if err != nil {
		fmt.Println(err)
		return
	}

	item, err = c.WaitItem(ctx, item.ID)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(item.Status, item.Result)
}

// Run a function at nine on weekdays.
func ExampleClient_Triggers() {
	ctx := context.Background()
	c, err := client.Connect(ctx, client.Config{URL: os.Getenv("BELFRY_NATS"), Token: os.Getenv("BELFRY_TOKEN")})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer c.Close()

	trigger, err := c.Triggers().Create(ctx, api.TriggerInput{
		Name:         new("morning greeting"),
		CronSchedule: new("0 9 * * MON-FRI"),
		TimeZone:     new("Europe/Berlin"),
		Function:     &api.RefInput{IDOrName: "hello"},
		Data:         api.JSON(map[string]string{"to": "team"}),
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(trigger.Words)
}

// With a request id, your program can send a write again after its own crash. Belfry runs the function once.
func ExampleWithRequestID() {
	ctx := context.Background()
	c, err := client.Connect(ctx, client.Config{URL: os.Getenv("BELFRY_NATS"), Token: os.Getenv("BELFRY_TOKEN")})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer c.Close()

	ctx = client.WithRequestID(ctx, "greet-customer-42")
	run, err := c.RunFunction(ctx, api.Call{ID: "hello", Data: api.JSON(map[string]string{"to": "Ann"})})

	switch {
	case api.Is(err, api.Timeout):
		fmt.Println("the outcome is unknown: send it again within ten minutes")
	case err != nil:
		fmt.Println(err)
	default:
		fmt.Println(run.ID)
	}
}

// Visit all items of a function, however many pages they fill.
func ExampleRecords_All() {
	ctx := context.Background()
	c, err := client.Connect(ctx, client.Config{URL: os.Getenv("BELFRY_NATS"), Token: os.Getenv("BELFRY_TOKEN")})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer c.Close()

	var filter api.ItemList
	filter.Function = &api.RefInput{IDOrName: "hello"}

	for item, err := range c.Items().All(ctx, filter) {
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(item.Name, item.Status)
	}
}

// Export all events of triggers as JSON lines.
func ExamplePages() {
	ctx := context.Background()
	c, err := client.Connect(ctx, client.Config{URL: os.Getenv("BELFRY_NATS"), Token: os.Getenv("BELFRY_TOKEN")})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer c.Close()

	for page, err := range client.Pages[api.AuditPage](ctx, c, "audit.events", api.AuditEvents{Entity: "trigger"}) {
		if err != nil {
			fmt.Println(err)
			return
		}

		for _, event := range page.Events {
			fmt.Println(event)
		}
	}
}

// Call reaches each operation of the reference by its name.
func ExampleCall() {
	ctx := context.Background()
	c, err := client.Connect(ctx, client.Config{URL: os.Getenv("BELFRY_NATS"), Token: os.Getenv("BELFRY_TOKEN")})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer c.Close()

	preview, err := client.Call[api.Previewed](ctx, c, "trigger.preview", map[string]any{"cron_schedule": "@daily", "count": 3})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(preview.Times)
}

// A follower that goes on with exactly the next event after a restart. The file keeps the place of the last event that it
// has handled.
func ExampleClient_FollowAudit() {
	ctx := context.Background()
	c, err := client.Connect(ctx, client.Config{})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer c.Close()
	place, err := os.ReadFile("events.place")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		fmt.Println(err)
		return
	}
	err = c.FollowAudit(ctx, api.AuditEvents{Entity: "item", After: string(place)}, func(raw jsontext.Value) error {
		var event api.Event
		if err := json.Unmarshal(raw, &event); err != nil {
			return err
		}
		fmt.Println(event.Place, event.Type, event.Subject)
		if err := os.WriteFile("events.place.new", []byte(event.Place), 0o600); err != nil {
			return err
		}
		return os.Rename("events.place.new", "events.place") // a crash leaves the old place or the new one
	})
	fmt.Println(err)
}
