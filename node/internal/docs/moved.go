package docs

import "strings"

// Place is a section of a page.
type Place struct {
	Page   string
	Anchor string // "" for the whole page
}

// moves says where the text of each former page and section is now. Bookmarks and released programs still name them.
func moves() map[string]Place {
	return map[string]Place{
		"django-tasks":        {"django", "djangos-task-framework"},
		"migrate-from-celery": {"celery", "migrate-from-celery"},
		"variables":           {"secrets", "variables"},
		"workflows":           {"recipes", "workflow-examples"},

		"README#operate":                       {"README", "operations"},
		"applications#deploy-new-code":         {"deploy-application", "deploy-new-code"},
		"applications#start-it-in-a-container": {"deploy-application", "use-containers"},
		"applications#start-it-with-systemd":   {"deploy-application", "start-the-executor"},
		"celery#revoke-and-ping":               {"celery", "remote-control"},
		"files#download-a-file":                {"files", "attach-a-file"},
		"files#test-code-that-uses-files":      {"reference/python", "valstormtestingfile"},
		"functions#edge-cases":                 {"functions", ""},
		"https#options":                        {"https", "publish-the-node"},
		"missed-runs#edge-cases":               {"missed-runs", ""},
		"progress#read-progress":               {"progress", ""},
		"progress#retries-waits-and-failures":  {"progress", "edge-cases"},
		"python-client#download-a-file":        {"reference/python", "clientdownload"},
		"python-client#edge-cases":             {"python-client", ""},
		"rate-limits#options":                  {"rate-limits", ""},
		"recipes#scheduling-recipes":           {"recipes", ""},
		"retries#edge-cases":                   {"retries", ""},
		"rules#options":                        {"rules", ""},
		"sso#options":                          {"sso", "set-up-sso"},
		"tasks#use-the-handle":                 {"reference/python", "valstormtaskhandle"},
		"upgrade#prepare":                      {"upgrade", "before-you-upgrade"},
		"webhooks#options":                     {"webhooks", ""},
	}
}

// Moved returns the section that has the text of a former page.
func Moved(name string) (place Place, hasMoved bool) {
	place, hasMoved = moves()[name]
	return place, hasMoved
}

// MovedSections returns where the text of a page's former sections is, by their anchors.
func (p *Page) MovedSections() map[string]Place {
	sections := map[string]Place{}
	for address, place := range moves() {
		if anchor, isOfPage := strings.CutPrefix(address, p.Name+"#"); isOfPage {
			sections[anchor] = place
		}
	}
	return sections
}

// Target returns the place as a link from the manual's folder, such as "upgrade.md#downgrade".
func (p Place) Target() string {
	return strings.TrimSuffix(p.Page+".md#"+p.Anchor, "#")
}
