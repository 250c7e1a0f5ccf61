// Package newfield recognises that a node of an earlier release has refused a field of this release.
//
// Such a node advises to take the field out. That is unsafe: a token without "only" has all rights of its user.
package newfield

import (
	"bytes"
	"encoding/json/v2"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const unknownField = "there is no field "

// Explain returns upgrade_pending if err calls a field unknown that the operation has in this release. It returns any other
// error unchanged. Released nodes have no code for an unknown field, so it reads their message.
func Explain(operation string, request []byte, err error) error {
	if !api.Is(err, api.Invalid) || !strings.Contains(api.AsError(err).Message, unknownField) {
		return err
	}

	field := api.FieldOf(err)
	if !takes(api.OperationOf(operation), request, strings.Split(field, ".")) {
		return err
	}
	return errUpgradePending(field)
}

func errUpgradePending(field string) error {
	return api.Errorf(api.UpgradePending, field, "a node runs an earlier release, which does not know the field %q: upgrade all nodes; nothing was stored", field)
}

// InDryRun is Explain for the errors within the response of a deploy's dry run. It returns upgrade_pending or nil.
func InDryRun(operation string, request, response []byte) error {
	if api.OperationOf(operation).Request != reflect.TypeFor[api.Deploy]() || !bytes.Contains(response, []byte(unknownField)) {
		return nil
	}

	var deployed api.Deployed
	_ = json.Unmarshal(response, &deployed) // the caller reports a broken response

	changes := changesOf(request)
	for n, result := range deployed.Results {
		if result.Error == nil || !strings.Contains(result.Error.Message, unknownField) {
			continue
		}
		if changeTakes(changes, strconv.Itoa(n), strings.Split(result.Error.Field, ".")) {
			return errUpgradePending(fmt.Sprintf("changes.%d.%s", n, result.Error.Field))
		}
	}
	return nil
}

// takes reports whether an operation has the field at a path.
func takes(operation api.Operation, request []byte, path []string) bool {
	switch {
	case operation.Request == nil, slices.Contains(operation.Fields.Unused, path[0]):
		return false
	case path[0] == api.FieldProject && operation.Has(api.TraitInProject):
		return true
	case path[0] == "wait" && !operation.Has(api.TraitWaits):
		return false
	case operation.Request == reflect.TypeFor[api.Deploy]() && len(path) > 2 && changeTakes(changesOf(request), path[1], path[2:]):
		return true
	}
	return has(operation.Request, path)
}

func changesOf(request []byte) []api.DeployChange {
	var deploy api.Deploy
	_ = json.Unmarshal(request, &deploy) // a broken request has no changes
	return deploy.Changes
}

// changeTakes is takes for a change of a deploy, whose fields depend on its kind.
func changeTakes(changes []api.DeployChange, position string, path []string) bool {
	n, err := strconv.ParseUint(position, 10, 16)
	if err != nil || int(n) >= len(changes) {
		return false
	}

	change := changes[n]
	if change.Create[path[0]] != nil {
		return takes(api.OperationOf(string(change.Kind)+".create"), nil, path)
	}
	return change.Update[path[0]] != nil && takes(api.OperationOf(string(change.Kind)+".update"), nil, path)
}

// has reports whether a type has a JSON field at a path such as steps.0.timeout.
func has(t reflect.Type, path []string) bool {
	switch {
	case len(path) == 0:
		return true
	case t.Kind() == reflect.Pointer:
		return has(t.Elem(), path)
	case t.Kind() == reflect.Slice:
		_, err := strconv.Atoi(path[0])
		return err == nil && has(t.Elem(), path[1:])
	case t.Kind() != reflect.Struct:
		return false
	}

	return slices.ContainsFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		return name != "" && name != "-" && name == path[0] && has(f.Type, path[1:])
	})
}
