package apicmd

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

const example = `{"id": "greet"}`

// Command is belfry api.
func Command() cmdkit.Command {
	var names []string
	for _, operation := range api.Operations() {
		names = append(names, operation.Name)
	}

	return cmdkit.Command{
		Name: "api", Usage: "send a request to any operation of the API, and print the JSON response",
		Argument: "[OPERATION [JSON|@FILE|-]]", SeveralArguments: true, Completions: names,
		Notes: `Without arguments, it lists the operations and the lowest role that may call each.
The request is a JSON object, by default {}. @FILE reads it from a file, and - from standard input.
Each node describes the fields at /api/openapi.json. A list returns one page.
Unlike other commands, it does not ask before it deletes records or history.`,
		Example: `belfry api
belfry api item.list '{"status": "Queued", "limit": 10}'
belfry api item.create @item.json --request-id order-4711`,
		Run: run,
	}
}

// run also sends an operation that this program does not know, since a newer Belfry may have it.
func run(ctx context.Context, s *cmdkit.Session) error {
	switch {
	case len(s.Args) == 0:
		return listOperations(s)
	case !strings.Contains(s.Arg(), "."):
		return input.Usagef("%.100q is not an operation: write it like item.list; belfry api lists them all", s.Arg())
	case len(s.Args) > 2:
		return input.Usagef("api takes an operation and one request, but got %d arguments: put the JSON in single quotes", len(s.Args))
	}

	argument := "{}"
	if len(s.Args) == 2 {
		argument = s.Args[1]
	}
	request, err := readRequest(s.Files, argument)
	if err != nil {
		return err
	}
	if request.Kind() != '{' {
		return input.Usagef("the request is not a JSON object: write it like %s", example)
	}

	operation := strings.ReplaceAll(s.Arg(), "-", "_") // commands spell it create-many
	if api.OperationOf(operation).Has(api.TraitBulk) {
		if err := s.RefuseEmptyProject(); err != nil {
			return err
		}
	}

	response, err := client.Call[jsontext.Value](ctx, s.Conn, operation, request)
	if err != nil {
		return err
	}
	return s.Term.PrintJSON(response)
}

// readRequest reads JSON, @FILE or -.
func readRequest(files input.Reader, argument string) (jsontext.Value, error) {
	path, isFile := strings.CutPrefix(argument, "@")
	if !isFile && argument != "-" {
		return input.ParseJSON("the request", []byte(argument), "write it like '"+example+"', in single quotes, or name a file with @FILE")
	}

	text, err := files.Read(path, input.ValueFileMax, fmt.Sprintf("Belfry takes at most %v in a request", eventlog.Size(api.RequestBytesMax)))
	if err != nil {
		return nil, input.Usagef("%v", err)
	}

	if path == "-" {
		path = "standard input"
	}
	return input.ParseJSON(path, text, "write it like "+example)
}

// listedOperation is an operation in the list with -o json.
type listedOperation struct {
	Name        string `json:"name"`
	Role        string `json:"role"`
	Description string `json:"description"`
}

func listOperations(s *cmdkit.Session) error {
	var listed []listedOperation
	rows := [][]string{{"OPERATION", "ROLE", "DESCRIPTION"}}
	for _, operation := range api.Operations() {
		listed = append(listed, listedOperation{Name: operation.Name, Role: operation.Role, Description: operation.Doc})
		rows = append(rows, []string{operation.Name, operation.Role, operation.Doc})
	}

	if s.JSON {
		return s.Term.PrintAsJSON(map[string]any{"operations": listed})
	}
	return s.Term.Print(render.Align(rows)) // render.Table would truncate the sentences
}
