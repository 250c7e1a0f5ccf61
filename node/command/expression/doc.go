// Package expression evaluates the conditions and templates of rules and automations. It is pure.
//
// The language is expr-lang/expr, over the variables of a Language. It runs in the leader's loop, so this package changes
// four things:
//
//   - An evaluation has a budget. Each value that it takes or makes costs its size, so loops and growing texts end with an
//     error. The budget counts work and not time: the same message has the same outcome on each machine.
//   - A missing field is an error, and not nil, unless ?., ?? or a comparison with nil allows for it. So a misspelled path
//     neither matches by != nor gives all items the same key. Null counts as missing, except as a whole value.
//   - Values stay what they are: a whole number keeps its digits, a text is cut between letters, and a signal equals its name.
//   - An encrypted value passes on as a reference. Reading it needs a Cipher, and is an error in a result.
//
// Functions that read the clock or files, depend on the order of a map, or take quadratic time are left out.
package expression
