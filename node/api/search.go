package api

// RunSearch finds a text among the runs that the filters of a list select.
type RunSearch struct {
	RunList
	Text string `json:"text,omitzero"` // the text to find, in upper or lower case
	// Argument finds only those with an argument that equals Text, as a whole string or number.
	Argument bool `json:"argument,omitzero"`
}

// ItemSearch finds a text among the items that the filters of a list select, and in their runs.
type ItemSearch struct {
	ItemList
	Text string `json:"text,omitzero"` // the text to find, in upper or lower case
	// Argument finds only those with an argument that equals Text, as a whole string or number.
	Argument bool `json:"argument,omitzero"`
}

// TextMatch says where a search has found its text. If the text occurs several times, it names one place.
type TextMatch struct {
	Field   string `json:"field"`            // name, function, title, key, description, data, result, error, cancel_reason, file_name or output
	Path    string `json:"path,omitzero"`    // the place within data or a result, such as customer.email
	Step    string `json:"step,omitzero"`    // the name of the step, if the field belongs to one
	Attempt int    `json:"attempt,omitzero"` // the attempt, if the text is in output or an error that the run's record does not contain
	Excerpt string `json:"excerpt"`          // the text with its surroundings, in one line
}
