package eventlog

import "strings"

// sharedAbortHandler hears of the aborts of built-in tasks. The handler of an application adds a dot and its Celery name:
// see valstorm/celery/_aborted.py. So the records and the executors of every release have that name.
const sharedAbortHandler = "belfry.aborted"

// CeleryApp returns the name in Celery("shop") for a task of that application, and for its abort handler. Otherwise it is "".
func (t Task) CeleryApp() string {
	for _, handler := range []string{t.OnAbort, t.Name} {
		if name, found := strings.CutPrefix(handler, sharedAbortHandler+"."); found {
			return name
		}
	}
	return ""
}

// IsBuiltin says whether every Celery application has the task.
func (t Task) IsBuiltin() bool {
	return t.Module == "celery.app.builtins" || t.Name == sharedAbortHandler
}

// IsBuiltinName is IsBuiltin for a task of which only the name is known.
func IsBuiltinName(name string) bool {
	return strings.HasPrefix(name, "celery.") || name == sharedAbortHandler
}

// NameIn returns the name of the function that a Celery application gets for the task if another application has it too.
func (t Task) NameIn(celeryApp string) string { return t.Name + "@" + celeryApp }

// OfOtherApp says whether two tasks declare different applications. It is false if they do not tell. App alone does not,
// since several modules may import one application.
func (t Task) OfOtherApp(other Task) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }

	return differ(t.CeleryApp(), other.CeleryApp()) ||
		differ(PackageOf(t.App), PackageOf(other.App)) && differ(PackageOf(t.Module), PackageOf(other.Module))
}

// ImportedFrom says that the task lies in the package of another application, so that its own has only imported it.
func (t Task) ImportedFrom(app string) bool {
	return app != "" && PackageOf(t.Module) == PackageOf(app) && PackageOf(t.App) != PackageOf(app)
}

// PackageOf returns the top package of Task.App or Task.Module, such as shop for shop.celery:app.
func PackageOf(module string) string {
	if end := strings.IndexAny(module, ".:"); end >= 0 {
		return module[:end]
	}
	return module
}
