// Package logincmd implements belfry login and logout.
package logincmd
