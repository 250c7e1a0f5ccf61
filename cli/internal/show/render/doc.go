// Package render formats tables, records and values as text.
package render
