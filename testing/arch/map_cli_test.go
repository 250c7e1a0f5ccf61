package arch

// commandKit is what every command may import.
const commandKit = "cli/internal/kit/input cli/internal/show/render cli/internal/show/render cli/internal/show/terminal cli/internal/kit/input cli/internal/kit/connection " +
	"cli/internal/kit/bind cli/internal/kit/cmdkit cli/internal/show/describe eventlog node/api node/client"

// cliPackages are the command line: first its parts, each of which imports only earlier ones, then its commands.
func cliPackages() []entry {
	return []entry{
		{path: "cli/internal/kit/input", sentence: "marks the errors of a wrong command line"},
		{path: "cli/internal/show/render", sentence: "decodes JSON that may have invalid UTF-8 or duplicate names"},
		{path: "cli/internal/show/render", imports: "cli/internal/show/render eventlog exec/sys/ansi node/api", sentence: "formats tables, records and values as text"},
		{path: "cli/internal/show/terminal", imports: "cli/internal/show/render cli/internal/show/render eventlog exec/sys/ansi", sentence: "prints to the standard streams and prompts the user"},
		{path: "cli/internal/kit/input", imports: "cli/internal/kit/input node/api", sentence: "reads the files and the JSON that people write, in their usual encodings"},
		{path: "cli/internal/kit/connection", imports: "cli/internal/show/render exec/credential exec/credential node/api node/client", sentence: "connects to Belfry with the global flags and the kept login"},
		{path: "cli/internal/kit/bind", imports: "cli/internal/kit/input cli/internal/kit/input eventlog node/api", sentence: "declares flags and binds each one to a typed field"},
		{path: "cli/internal/kit/input", imports: "cli/internal/kit/input", sentence: "reads a JSON file of items or messages"},
		{path: "cli/internal/kit/envfile", imports: "exec/wire cli/internal/kit/input cli/internal/kit/bind cli/internal/kit/input", sentence: "reads the files of variables and secrets that flags name"},
		{path: "cli/internal/kit/cmdkit", imports: "cli/internal/kit/bind cli/internal/kit/input cli/internal/kit/connection cli/internal/show/render cli/internal/show/terminal cli/internal/kit/input node/api node/client", sentence: "parses a command line and runs its command"},
		{path: "cli/internal/show/describe", imports: "cli/internal/show/render cli/internal/show/render eventlog node/api", sentence: "puts runs, waits, steps and events into words"},
		{path: "cli/internal/cmd/calendarcmd", imports: "cli/internal/kit/input cli/internal/show/render cli/internal/kit/input node/clock/zone", sentence: "reads the closed days of an iCalendar file"},
		{path: "cli/internal/project/application", sentence: "finds the Python of the virtual environment that has the program's wheel"},
		{path: "cli/internal/project/application", imports: "eventlog exec/python/shim exec/wire node/api", sentence: "imports an application in a local Python, to describe or publish its tasks"},
		{path: "cli/internal/project/tobroker", imports: "cli/internal/project/application eventlog node/api node/client", sentence: "moves the queued tasks of a Celery application to another broker"},
		{path: "cli/internal/cmd/servercmd", sentence: "notices when source files are saved, added or deleted"},
		{path: "cli/internal/kit/runwait", imports: commandKit + " exec/sys/ansi node/manual", sentence: "waits for a run and follows its output"},
		{path: "cli/internal/kit/crud", imports: commandKit + " cli/internal/kit/runwait", sentence: "derives create, get, list, update and delete from a kind of record in node/api"},
		{path: "cli/internal/kit/crud", imports: commandKit, sentence: "counts, confirms and repeats a change of all items or runs that match a filter"},

		{path: "cli/internal/cmd/apicmd", imports: commandKit, sentence: "implements belfry api"},
		{path: "cli/internal/cmd/auditcmd", imports: commandKit, sentence: "implements belfry audit"},
		{path: "cli/internal/cmd/automationcmd", imports: commandKit + " cli/internal/cmd/runcmd cli/internal/kit/crud cli/internal/kit/runwait", sentence: "implements belfry automation"},
		{path: "cli/internal/cmd/backupcmd", imports: commandKit + " node/storage/backup node/storage/datadir", sentence: "implements belfry backup"},
		{path: "cli/internal/cmd/calendarcmd", imports: commandKit + " cli/internal/kit/crud cli/internal/cmd/calendarcmd", sentence: "implements belfry calendar"},
		{path: "cli/internal/cmd/clustercmd", imports: commandKit, sentence: "implements belfry cluster and history"},
		{path: "cli/internal/cmd/docscmd", imports: commandKit + " node/manual", sentence: "implements belfry docs"},
		{path: "cli/internal/cmd/functioncmd", imports: commandKit + " cli/internal/cmd/runcmd cli/internal/kit/crud cli/internal/kit/runwait cli/internal/project", sentence: "implements belfry function"},
		{path: "cli/internal/cmd/hookcmd", imports: commandKit + " cli/internal/kit/crud", sentence: "implements belfry hook"},
		{path: "cli/internal/cmd/secretcmd", imports: commandKit, sentence: "implements belfry secret and belfry variable"},
		{path: "cli/internal/cmd/itemcmd", imports: commandKit + " cli/internal/kit/input node/web/sheet cli/internal/kit/crud cli/internal/kit/crud cli/internal/kit/runwait node/command node/clock/zone", sentence: "implements belfry item"},
		{path: "cli/internal/cmd/limitcmd", imports: commandKit + " cli/internal/kit/crud", sentence: "implements belfry limit"},
		{path: "cli/internal/cmd/logincmd", imports: commandKit + " exec/credential", sentence: "implements belfry login and logout"},
		{path: "cli/internal/cmd/messagecmd", imports: commandKit + " cli/internal/kit/input", sentence: "implements belfry message"},
		{path: "cli/internal/cmd/projectcmd", imports: commandKit + " exec/python cli/internal/project/crontab cli/internal/project/application cli/internal/kit/envfile cli/internal/project/application cli/internal/project/tobroker cli/internal/project exec/sys/ansi exec/packages/lock exec/python/shim exec/packages/script node/command node/clock/zone", sentence: "implements belfry apply, lock, export, import, sdk and item move-to-broker"},
		{path: "cli/internal/cmd/rulecmd", imports: commandKit + " cli/internal/cmd/itemcmd cli/internal/kit/crud", sentence: "implements belfry rule"},
		{path: "cli/internal/cmd/runcmd", imports: commandKit + " cli/internal/kit/crud cli/internal/kit/crud cli/internal/kit/runwait exec/wire", sentence: "implements belfry run"},
		{path: "cli/internal/cmd/servercmd", imports: commandKit + " cli/internal/kit/envfile cli/internal/project/application cli/internal/cmd/servercmd cli/internal/project exec exec/credential exec/sys/ansi exec/sys/atomicfile exec/credential exec/packages/lock exec/sys/logging exec/sys/machine exec/packages exec/standalone exec/python exec/packages/script exec/wire node node/storage/backup node/auth/clusterkey node/command node/storage/datadir node/service/verify node/scheduler/rehearsal", sentence: "implements the commands that run a node, an executor or Python on this machine"},
		{path: "cli/internal/cmd/triggercmd", imports: commandKit + " cli/internal/cmd/runcmd cli/internal/kit/crud cli/internal/kit/runwait", sentence: "implements belfry trigger"},
		{path: "cli/internal/cmd/usercmd", imports: commandKit + " cli/internal/kit/crud", sentence: "implements belfry user"},

		{path: "cli", imports: "cli/internal/cmd/... cli/internal/kit/cmdkit cli/internal/show/terminal", sentence: "assembles the belfry command"},
	}
}
