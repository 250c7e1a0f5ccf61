// Package crud derives create, get, list, update and delete from a kind of record in node/api.
package crud
