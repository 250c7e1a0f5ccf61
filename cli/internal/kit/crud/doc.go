// Package crud derives create, get, list, count, update and delete from a kind of record in node/api.
package crud
