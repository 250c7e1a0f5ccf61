package client

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// Asker sends requests, as a [Client] does.
type Asker interface {
	Ask(ctx context.Context, entity, verb string, request any) (jsontext.Value, error)
}

var operationName = regexp.MustCompile(`^[a-z0-9_]+\.[a-z0-9_]+$`)

// Call sends a request to any operation, such as "item.create", and decodes the response. [api.Operations] has the types.
// A nil request has no fields.
func Call[Response any](ctx context.Context, c Asker, operation string, request any) (Response, error) {
	var none Response
	if !operationName.MatchString(operation) {
		return none, api.Errorf(api.Invalid, "", "%.100q is not the name of an operation: write it like item.list", operation)
	}
	if request == nil {
		request = struct{}{}
	}

	entity, verb, _ := strings.Cut(operation, ".")
	raw, err := c.Ask(ctx, entity, verb, request)
	if err != nil {
		return none, err
	}

	var response Response
	err = decodeResponse(operation, raw, &response)
	return response, err
}

func decodeResponse(operation string, raw jsontext.Value, response any) error {
	if err := json.Unmarshal(raw, response, lenient()); err != nil {
		return fmt.Errorf("the response to %s cannot be read: %w: use a client of the same version as Belfry", operation, err)
	}
	return nil
}
