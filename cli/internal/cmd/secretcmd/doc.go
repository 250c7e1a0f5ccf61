// Package secretcmd implements belfry secret.
package secretcmd
