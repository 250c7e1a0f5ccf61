package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// FunctionVersions reads all versions of a function's code, oldest first.
func (c *Client) FunctionVersions(ctx context.Context, idOrName string) (api.FunctionVersions, error) {
	of := api.GetOf("function", idOrName)

	var all api.FunctionVersions
	for page, err := range Pages[api.FunctionVersions](ctx, c, "function.versions", api.VersionsInput{ID: of.ID, Name: of.Name}) {
		if err != nil {
			return all, err
		}

		all.Versions = append(all.Versions, page.Versions...)
		all.HistorySince = max(all.HistorySince, page.HistorySince)
	}
	return all, nil
}

// FunctionTemplates returns the templates of functions, which send notifications or run jobs in other services.
func (c *Client) FunctionTemplates(ctx context.Context) (api.FunctionTemplates, error) {
	return call[api.FunctionTemplates](ctx, c, "function", "templates", struct{}{})
}

// LockFunction resolves the dependencies of code, and stores nothing.
func (c *Client) LockFunction(ctx context.Context, in api.LockInput) (api.Locked, error) {
	return call[api.Locked](ctx, c, "function", "lock", in)
}

// RunFunction runs a function now. With in.Wait it answers when the run has ended, or when the wait
// is over.
func (c *Client) RunFunction(ctx context.Context, in api.Call) (api.Run, error) {
	return call[api.Run](ctx, c, "function", "run", in)
}

// RunDraft runs unsaved code once with the settings of a function, and waits as RunFunction does.
func (c *Client) RunDraft(ctx context.Context, in api.DraftRun) (api.Run, error) {
	return call[api.Run](ctx, c, "function", "run_draft", in)
}

// RunAutomation runs an automation now, as RunFunction does with a function.
func (c *Client) RunAutomation(ctx context.Context, in api.Call) (api.Run, error) {
	return call[api.Run](ctx, c, "automation", "run", in)
}

// PauseFunction keeps the runs of a function queued until ResumeFunction. Running attempts continue.
func (c *Client) PauseFunction(ctx context.Context, in api.Pause) (api.Function, error) {
	return call[api.Function](ctx, c, "function", "pause", in)
}

// ResumeFunction ends the pause of a function, and the snooze of one without a limit.
func (c *Client) ResumeFunction(ctx context.Context, in api.Pause) (api.Function, error) {
	return call[api.Function](ctx, c, "function", "resume", in)
}

// FunctionHealth compares the runs of each function in a period with those of the period before.
func (c *Client) FunctionHealth(ctx context.Context, in api.HealthInput) (api.HealthView, error) {
	return call[api.HealthView](ctx, c, "function", "health", in)
}

// FunctionCallers returns the functions whose code may call or schedule a function or an automation.
func (c *Client) FunctionCallers(ctx context.Context, in api.CallersInput) (api.FunctionCallers, error) {
	return call[api.FunctionCallers](ctx, c, "function", "callers", in)
}
