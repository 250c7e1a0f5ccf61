package docs

// Place is a section of a page.
type Place struct {
	Page   string
	Anchor string
}

// Moved returns the section that has the text of a former page. Bookmarks and released programs still name such pages.
func Moved(name string) (place Place, hasMoved bool) {
	place, hasMoved = map[string]Place{
		"django-tasks":        {"django", "djangos-task-framework"},
		"migrate-from-celery": {"celery", "migrate-from-celery"},
		"variables":           {"secrets", "variables"},
		"workflows":           {"recipes", "workflow-examples"},
	}[name]
	return place, hasMoved
}
