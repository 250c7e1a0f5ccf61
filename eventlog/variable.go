package eventlog

// PrefixVariable begins the id of a variable. Its name follows, so that all values of a name have one history.
const PrefixVariable = "var_"

// PlainValue is the value of a variable, which is neither encrypted nor masked.
type PlainValue struct {
	Value string `json:"value"` // may be empty
}

// VariableCreated gives a name its first value.
type VariableCreated = Created[PlainValue]
