// Package messagecmd implements belfry message.
package messagecmd
