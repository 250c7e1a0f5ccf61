package client

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/node/api"
)

// fence is the project of a client's requests.
type fence struct {
	project    string
	isOptional bool // an operation that takes no project is sent without it
}

// WithProject returns a client on the same connection whose requests read no payload and change no record outside a project.
// It refuses the operations without [api.TraitInProject]. Close the original client only.
func (c *Client) WithProject(project string) *Client { return c.fenced(fence{project: project}) }

// WithProjectWhereTaken is WithProject, but sends the operations without [api.TraitInProject] as they are.
func (c *Client) WithProjectWhereTaken(project string) *Client {
	return c.fenced(fence{project: project, isOptional: true})
}

func (c *Client) fenced(f fence) *Client {
	other := *c
	other.fence = &f
	other.owned = false
	return &other
}

// Projects lists the names of the projects.
func (c *Client) Projects(ctx context.Context) (api.Projects, error) {
	return call[api.Projects](ctx, c, "project", "list", api.ReadInput{})
}

// addTo returns the body of a request with the project.
func (f *fence) addTo(name string, body []byte) ([]byte, error) {
	operation := api.OperationOf(name)
	isUnknown := operation.Name == "" // a newer Belfry may have it, and refuses the field if it must
	switch {
	case isUnknown, operation.Has(api.TraitInProject):
	case f.isOptional:
		return body, nil
	default:
		return nil, api.ErrNoProject(name)
	}

	fields := map[string]jsontext.Value{}
	if len(body) > 0 && (json.Unmarshal(body, &fields, jsontext.AllowInvalidUTF8(true)) != nil || fields == nil) {
		return nil, api.Errorf(api.Invalid, "", "the request of %s is not a JSON object with unique fields: correct it", name)
	}

	if own := fields[api.FieldProject]; own != nil {
		var named string
		if json.Unmarshal(own, &named) != nil || named != f.project {
			return nil, api.Errorf(api.Invalid, api.FieldProject, "the request names another project than %q: give only one", f.project)
		}
	}

	fields[api.FieldProject] = api.JSON(f.project)
	return json.Marshal(fields, lenient(), json.Deterministic(true))
}
