package web

import (
	_ "embed" // for the document
	"net/http"
)

// openAPI describes the API. make generate writes it.
//
//go:embed openapi.json
var openAPI []byte

// showOpenAPI needs no login: the document is the same for every node of a release, and generators send no token.
func showOpenAPI(w http.ResponseWriter, _ *http.Request) { reply(w, http.StatusOK, openAPI) }
