package api

// FieldProject limits a request to one project. Operations with TraitInProject take it besides the fields of their request.
const FieldProject = "project"

// Projects is the response of project.list.
type Projects struct {
	Projects []string `json:"projects"` // the names of the projects that own a record, sorted
}

// ErrNoProject is the refusal of FieldProject by an operation without TraitInProject.
func ErrNoProject(operation string) error {
	return Errorf(Invalid, FieldProject, "%s cannot be limited to a project: send it without one; nothing was stored", operation)
}
