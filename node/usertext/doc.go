// Package usertext decodes the text of the files that people write.
package usertext
