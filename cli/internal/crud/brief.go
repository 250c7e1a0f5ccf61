package crud

import (
	"context"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

const briefField = "brief"

// BriefFallback asks for whole records if a node of 0.6.0 or earlier refuses a brief list. It decides for each request,
// since any node may respond during an upgrade.
type BriefFallback struct{ Conn client.Asker }

// Ask implements client.Asker.
func (f BriefFallback) Ask(ctx context.Context, entity, verb string, request any) (jsontext.Value, error) {
	response, err := f.Conn.Ask(ctx, entity, verb, request)
	if !api.Is(err, api.UpgradePending) || api.FieldOf(err) != briefField {
		return response, err
	}

	body, err := json.Marshal(request, lenient.Options())
	if err != nil {
		return nil, err
	}
	fields, err := lenient.Decode[map[string]jsontext.Value](body)
	if err != nil {
		return nil, err
	}

	delete(fields, briefField)
	return f.Conn.Ask(ctx, entity, verb, fields)
}
