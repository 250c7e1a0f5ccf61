package projection

import "iter"

// table has the rows of one kind. cachedTable implements it, and documents the methods.
//
// It is an interface for the sake of build time. Go compiles the methods of a generic type again in each package that can
// reach it, even through unexported fields. For the tables of State, those are over a thousand functions.
type table[V any] interface {
	statedTable

	get(key string) V
	peek(key string) V
	cached(key string) *row[V]
	inMemory() iter.Seq2[string, V]

	edit(key string) V
	put(key string, value V)
	insert(key string, value V)
	delete(key string)

	readOne(key string)
	readAll()
	decode(encoded []byte) V

	fork() table[V]
	detach(key string)
}
