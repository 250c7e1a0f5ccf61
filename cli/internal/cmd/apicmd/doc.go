// Package apicmd implements belfry api.
package apicmd
