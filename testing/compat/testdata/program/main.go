// Command program uses variables, files, search and pauses. It compiles with the last release, too.
package main

import (
	"bytes"
	"context"
	"log"
	"os"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

const code = `import valstorm

def execute(current_user, **kwargs):
    valstorm.attach("report.txt", b"all is well")
    return "a needle"
`

func main() {
	log.SetFlags(log.Lshortfile)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := of(client.Connect(ctx, client.Config{URL: os.Args[1]}))
	defer c.Close()

	of(c.Functions().Create(ctx, api.FunctionInput{Name: new("report"), Code: new(code)}))
	run := of(client.Call[api.Run](ctx, c, "function.run", map[string]string{"id": "report"}))
	must(of(c.WaitRun(ctx, run.ID)).Status == api.Completed)

	variables(ctx, c)
	files(ctx, c, run.ID)
	search(ctx, c, run.ID)
	must(of(c.PauseFunction(ctx, api.Pause{ID: "report", Reason: "audit"})).Name == "report")
}

func variables(ctx context.Context, c *client.Client) {
	must(of(c.SetVariable(ctx, api.VariableSet{Name: "REGION", Value: "north"})).Value == "north")
	must(len(of(c.Variables(ctx)).Variables) == 1)
	must(of(c.DeleteVariable(ctx, api.VariableDelete{Name: "REGION"})).Deleted)
}

func files(ctx context.Context, c *client.Client, run string) {
	attached := of(c.RunFiles(ctx, run)).Files
	must(len(attached) == 1)

	var content bytes.Buffer
	must(of(c.DownloadFile(ctx, attached[0].ID, &content)).Name == "report.txt")
	must(content.String() == "all is well")
}

func search(ctx context.Context, c *client.Client, run string) {
	var found []string
	for each, err := range c.SearchRuns(ctx, api.RunSearch{Text: "needle"}) {
		found = append(found, of(each, err).ID)
	}
	must(len(found) == 1 && found[0] == run)
}

// of returns a result, and ends the program if there is an error.
func of[T any](result T, err error) T {
	if err != nil {
		_ = log.Output(2, err.Error())
		os.Exit(1)
	}
	return result
}

func must(right bool) {
	if !right {
		_ = log.Output(2, "the answer is wrong")
		os.Exit(1)
	}
}
