package openapi

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
)

// rolesOf lists the roles that may call an operation.
func rolesOf(op api.Operation) string {
	var allowed []string
	for _, role := range append(access.Assignable(), access.Superuser) {
		if role.May(op.Name) {
			allowed = append(allowed, role.String())
		}
	}
	return strings.Join(allowed, ", ")
}

// writeOperations lists all operations by entity and by role. A test of node/service compares the roles with a running node.
func (m *manual) writeOperations() {
	p := m.newPage("operations.md", "operations", "node/api, node/auth/access")

	p.heading(2, "All operations")
	p.tableHead("Operation", "Purpose")
	for _, entity := range entities() {
		for _, op := range operationsOf(entity) {
			p.row(p.operationLink(op.Name), withCodeFont(op.Doc))
		}
	}

	byRoles := map[string][]string{}
	for _, op := range api.Operations() {
		byRoles[rolesOf(op)] = append(byRoles[rolesOf(op)], op.Name)
	}
	heads := slices.Sorted(maps.Keys(byRoles))
	slices.SortStableFunc(heads, func(a, b string) int { return strings.Count(b, ",") - strings.Count(a, ",") })

	p.heading(2, "Operations by role")
	p.tableHead("Roles", "Operations")
	for _, head := range heads {
		p.row(head, codeList(slices.Sorted(slices.Values(byRoles[head]))))
	}

	p.note("outro")
	p.finish()
}

func (m *manual) writeCodes() {
	p := m.newPage("error-codes.md", "error-codes", "node/api/error.go")

	p.tableHead("Code", "HTTP status", "Meaning")
	for _, errorCode := range api.Codes() {
		meaning := m.notes.text(p.topic, string(errorCode))
		if meaning == "" {
			m.faultf("the error code %s has no meaning: add it to notes/error-codes.txt", errorCode)
		}
		p.row(code(errorCode), strconv.Itoa(errorCode.Status()), meaning)
	}
	p.finish()
}
