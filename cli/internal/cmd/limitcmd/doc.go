// Package limitcmd implements belfry limit.
package limitcmd
