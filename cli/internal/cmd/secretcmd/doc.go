// Package secretcmd implements belfry secret and belfry variable.
package secretcmd
