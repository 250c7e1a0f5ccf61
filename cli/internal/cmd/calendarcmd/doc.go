// Package calendarcmd implements belfry calendar.
package calendarcmd
