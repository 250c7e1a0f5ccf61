// Package openapi describes the API in OpenAPI 3.1 and in Markdown.
//
//	api.Operations, Go types and comments ─┬→ Describe → Document ─ JSON ──→ node/web/openapi.json
//	notes/*.txt ───────────────────────────┘                      └ Pages ─→ node/manual/reference
//
// invopop/jsonschema maps Go types to JSON Schema. This package adds what a type cannot say: shape.go has the types
// and fields with a JSON of their own, and request.go the differences between operations that share a type.
// notes.go explains how to add an edge case to the reference.
// testing/reference writes the files, and testing/cluster compares the schema with real traffic.
package openapi
