// Package backupcmd implements belfry backup.
package backupcmd
