// Package auditcmd implements belfry audit.
package auditcmd
