package cluster_test

import (
	"encoding/json/v2"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
)

// schemaCaller calls a node over HTTP, and validates each response and each accepted request.
type schemaCaller struct {
	t         *testing.T
	node      *cluster.Process
	schema    *apiSchema
	succeeded map[string]bool   // by operation
	ids       map[string]string // of the first record of each entity
}

func newSchemaCaller(t *testing.T, node *cluster.Process) *schemaCaller {
	_, document := fetch(t, node, "/api/openapi.json")
	return &schemaCaller{t: t, node: node, schema: newAPISchema(t, document), succeeded: map[string]bool{}, ids: map[string]string{}}
}

func (c *schemaCaller) post(user, url, body string) (status int, response string) {
	c.t.Helper()
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Belfry-User", user)

	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		c.t.Fatal(err)
	}
	defer reply.Body.Close()

	text, err := io.ReadAll(reply.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	return reply.StatusCode, string(text)
}

// try sends a request that may be refused.
func (c *schemaCaller) try(user, operation, body string) (response string, accepted bool) {
	c.t.Helper()
	status, response := c.post(user, "http://"+c.node.HTTP+"/api/"+strings.Replace(operation, ".", "/", 1), body)
	if status != http.StatusOK {
		c.validate("the error of "+operation, c.schema.body("/components/responses/Error"), response)
		return response, false
	}

	c.validate("the accepted request of "+operation, c.schema.request(operation), body)
	c.validate("the response of "+operation+" for "+user, c.schema.response(operation), response)
	c.succeeded[operation] = true
	return response, true
}

func (c *schemaCaller) validate(what string, schema *jsonschema.Schema, text string) {
	c.t.Helper()
	if err := validateJSON(schema, text); err != nil {
		c.t.Errorf("%s violates the schema: %v\n%.2000s", what, err, text)
	}
}

// call sends a request that must succeed, after its variants.
func (c *schemaCaller) call(operation, format string, args ...any) map[string]any {
	c.t.Helper()
	op := api.OperationOf(operation)
	body := fmt.Sprintf(format, args...)
	c.tryVariants(op, body)

	text, accepted := c.try(api.Admin, operation, body)
	if !accepted {
		c.t.Fatalf("%s %.500s: %s", operation, body, text)
	}

	response := c.decode(text)
	if id, ok := response["id"].(string); ok && c.ids[op.Entity()] == "" {
		c.ids[op.Entity()] = id
	}
	return response
}

// tryVariants sends a request as a viewer, as a dry run, and without each required field.
func (c *schemaCaller) tryVariants(op api.Operation, body string) {
	c.t.Helper()
	if op.Role != "none" {
		c.try("viewer", op.Name, body)
	}

	fields := c.decode(body)
	for _, name := range c.schema.request(op.Name).Required {
		fewer := maps.Clone(fields)
		delete(fewer, name)
		c.try(api.Admin, op.Name, string(api.JSON(fewer)))
	}

	if op.Has(api.TraitDryRun) {
		fields["dry_run"] = true
		if text, accepted := c.try(api.Admin, op.Name, string(api.JSON(fields))); !accepted {
			c.t.Errorf("the dry run of %s %s: %s", op.Name, body, text)
		}
	}
}

func (c *schemaCaller) decode(text string) (fields map[string]any) {
	c.t.Helper()
	if err := json.Unmarshal([]byte(text), &fields); err != nil {
		c.t.Fatalf("%v: %s", err, text)
	}
	return fields
}
