package arch

// commandKit is what every command may import.
const commandKit = "cli/internal/textfile cli/internal/render cli/internal/render cli/internal/terminal cli/internal/textfile cli/internal/connection " +
	"cli/internal/bind cli/internal/cmdkit cli/internal/describe eventlog node/api node/client"

// cliPackages are the command line: first its parts, each of which imports only earlier ones, then its commands.
func cliPackages() []entry {
	return []entry{
		{path: "cli/internal/textfile", sentence: "marks the errors of a wrong command line"},
		{path: "cli/internal/render", sentence: "decodes JSON that may have invalid UTF-8 or duplicate names"},
		{path: "cli/internal/render", imports: "cli/internal/render eventlog exec/ansi node/api", sentence: "formats tables, records and values as text"},
		{path: "cli/internal/terminal", imports: "cli/internal/render cli/internal/render eventlog exec/ansi", sentence: "prints to the standard streams and prompts the user"},
		{path: "cli/internal/textfile", imports: "cli/internal/textfile node/api", sentence: "reads the files and the JSON that people write, in their usual encodings"},
		{path: "cli/internal/connection", imports: "cli/internal/render exec/credential exec/credential node/api node/client", sentence: "connects to Belfry with the global flags and the kept login"},
		{path: "cli/internal/bind", imports: "cli/internal/textfile cli/internal/textfile eventlog node/api", sentence: "declares flags and binds each one to a typed field"},
		{path: "cli/internal/textfile", imports: "cli/internal/textfile", sentence: "reads a JSON file of items or messages"},
		{path: "cli/internal/envfile", imports: "exec/wire cli/internal/textfile cli/internal/bind cli/internal/textfile", sentence: "reads the files of variables and secrets that flags name"},
		{path: "cli/internal/cmdkit", imports: "cli/internal/bind cli/internal/textfile cli/internal/connection cli/internal/render cli/internal/terminal cli/internal/textfile node/api node/client", sentence: "parses a command line and runs its command"},
		{path: "cli/internal/describe", imports: "cli/internal/render cli/internal/render eventlog node/api", sentence: "puts runs, waits, steps and events into words"},
		{path: "cli/internal/cmd/calendarcmd", imports: "cli/internal/textfile cli/internal/render cli/internal/textfile node/zone", sentence: "reads the closed days of an iCalendar file"},
		{path: "cli/internal/application", sentence: "finds the Python of the virtual environment that has the program's wheel"},
		{path: "cli/internal/application", imports: "eventlog exec/python/shim exec/wire node/api", sentence: "imports an application in a local Python, to describe or publish its tasks"},
		{path: "cli/internal/wayback", imports: "cli/internal/application eventlog node/api node/client", sentence: "moves the queued tasks of a Celery application to another broker"},
		{path: "cli/internal/cmd/servercmd", sentence: "notices when source files are saved, added or deleted"},
		{path: "cli/internal/runwait", imports: commandKit + " exec/ansi node/manual", sentence: "waits for a run and follows its output"},
		{path: "cli/internal/crud", imports: commandKit + " cli/internal/runwait", sentence: "derives create, get, list, update and delete from a kind of record in node/api"},
		{path: "cli/internal/crud", imports: commandKit, sentence: "counts, confirms and repeats a change of all items or runs that match a filter"},

		{path: "cli/internal/cmd/apicmd", imports: commandKit, sentence: "implements belfry api"},
		{path: "cli/internal/cmd/auditcmd", imports: commandKit, sentence: "implements belfry audit"},
		{path: "cli/internal/cmd/automationcmd", imports: commandKit + " cli/internal/cmd/runcmd cli/internal/crud cli/internal/runwait", sentence: "implements belfry automation"},
		{path: "cli/internal/cmd/backupcmd", imports: commandKit + " node/backup node/datadir", sentence: "implements belfry backup"},
		{path: "cli/internal/cmd/calendarcmd", imports: commandKit + " cli/internal/crud cli/internal/cmd/calendarcmd", sentence: "implements belfry calendar"},
		{path: "cli/internal/cmd/clustercmd", imports: commandKit, sentence: "implements belfry cluster and history"},
		{path: "cli/internal/cmd/docscmd", imports: commandKit + " node/manual", sentence: "implements belfry docs"},
		{path: "cli/internal/cmd/functioncmd", imports: commandKit + " cli/internal/cmd/runcmd cli/internal/crud cli/internal/runwait cli/project", sentence: "implements belfry function"},
		{path: "cli/internal/cmd/hookcmd", imports: commandKit + " cli/internal/crud", sentence: "implements belfry hook"},
		{path: "cli/internal/cmd/secretcmd", imports: commandKit, sentence: "implements belfry secret and belfry variable"},
		{path: "cli/internal/cmd/itemcmd", imports: commandKit + " cli/internal/textfile node/itemfile cli/internal/crud cli/internal/crud cli/internal/runwait node/command node/zone", sentence: "implements belfry item"},
		{path: "cli/internal/cmd/limitcmd", imports: commandKit + " cli/internal/crud", sentence: "implements belfry limit"},
		{path: "cli/internal/cmd/logincmd", imports: commandKit + " exec/credential", sentence: "implements belfry login and logout"},
		{path: "cli/internal/cmd/messagecmd", imports: commandKit + " cli/internal/textfile", sentence: "implements belfry message"},
		{path: "cli/internal/cmd/projectcmd", imports: commandKit + " exec/python cli/crontab cli/internal/application cli/internal/envfile cli/internal/application cli/internal/wayback cli/project exec/ansi exec/lock exec/python/shim exec/script node/command node/zone", sentence: "implements belfry apply, lock, export, import, sdk and item move-to-broker"},
		{path: "cli/internal/cmd/rulecmd", imports: commandKit + " cli/internal/cmd/itemcmd cli/internal/crud", sentence: "implements belfry rule"},
		{path: "cli/internal/cmd/runcmd", imports: commandKit + " cli/internal/crud cli/internal/crud cli/internal/runwait exec/wire", sentence: "implements belfry run"},
		{path: "cli/internal/cmd/servercmd", imports: commandKit + " cli/internal/envfile cli/internal/application cli/internal/cmd/servercmd cli/project exec exec/credential exec/ansi exec/atomicfile exec/credential exec/lock exec/logging exec/machine exec/packages exec/process exec/python exec/script exec/wire node node/backup node/clusterkey node/command node/datadir node/judge node/rehearsal", sentence: "implements the commands that run a node, an executor or Python on this machine"},
		{path: "cli/internal/cmd/triggercmd", imports: commandKit + " cli/internal/cmd/runcmd cli/internal/crud cli/internal/runwait", sentence: "implements belfry trigger"},
		{path: "cli/internal/cmd/usercmd", imports: commandKit + " cli/internal/crud", sentence: "implements belfry user"},

		{path: "cli", imports: "cli/internal/cmd/... cli/internal/cmdkit cli/internal/terminal", sentence: "assembles the belfry command"},
	}
}
