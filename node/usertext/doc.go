// Package usertext decodes the text that people write, and explains its faults.
package usertext
