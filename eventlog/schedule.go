package eventlog

// ScheduleAnswer is what valstorm.schedule has answered to the code of a run: an item, or a refusal.
type ScheduleAnswer struct {
	// Step and Name are hashes of the names of the step and of the item, so that a thousand answers fit one event. Step is ""
	// outside of steps.
	Step string `json:"step,omitzero"`
	Name string `json:"name"`

	Item        string           `json:"item,omitzero"`
	RunDateTime Time             `json:"run_date_time,omitzero"`
	Refusal     *ScheduleRefusal `json:"refusal,omitzero"`
}

// ScheduleRefusal is the error of a request that stored no item.
type ScheduleRefusal struct {
	// Request is a hash that tells this request from others with the same name. Code may ask again after a refusal.
	Request string `json:"request"`
	Steps   int    `json:"steps,omitzero"` // how many steps of the run had ended

	Code    string `json:"code"`
	Message string `json:"message"`
	Field   string `json:"field,omitzero"`
}

// ScheduleAnswered stores an answer that created no item. An ItemCreated stands for each other answer.
type ScheduleAnswered struct {
	RunAttempt
	Answer ScheduleAnswer `json:"answer"`
	// Warning names both functions if the item of the answer has another one than the code asked for.
	Warning string `json:"warning,omitzero"`
}

func (*ScheduleAnswered) verb() string { return "schedule_answered" }

// AnswerHash is the hash of a text in a ScheduleAnswer. That of "" is "".
func AnswerHash(text string) string {
	if text == "" {
		return ""
	}
	return shortHash([]byte(text))
}
