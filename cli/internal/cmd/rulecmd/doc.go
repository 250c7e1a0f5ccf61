// Package rulecmd implements belfry rule.
package rulecmd
