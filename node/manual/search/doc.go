// Package search reads a manual from Markdown files, searches it, and renders its pages.
package search
