package projection

// Lasting is the former name of Progress.
//
// Deprecated: use Progress.
type Lasting = Progress

// Lasts is the former name of HasSteps.
//
// Deprecated: use HasSteps.
func (job *Job) Lasts() bool { return job.HasSteps() }

// Next is the former name of FunctionOf.
//
// Deprecated: use FunctionOf.
func (s *State) Next(job *Job) *Function { return s.FunctionOf(job) }

// Hears is the former name of Subscribes.
//
// Deprecated: use Subscribes.
func (r *Rule) Hears(subject string) bool { return r.Subscribes(subject) }
