// Package functioncmd implements belfry function.
package functioncmd
