# The parts of make check-all, which the Makefile includes. After make test, they run each test at most once without the race
# detector, and at most once with it.

# .ci/check makes these three lists side by side. Most of the first two use real processes and real time. The third one gets the
# processor time that they leave. Keep the race detector out of the second list: beside the many processes of the first,
# its clusters get too little processor time to meet their own timeouts.
# race-simulated ends on one processor, so it comes before the end, where the linters use the other.
CHECKS_BUSY := programs page effects libraries jobs promises race-packages race-simulated race-programs long-packages python-range
CHECKS_WAITING := chaos-short kubernetes
CHECKS_COMPUTING := sim-short modules lint

# make check sets SELECTED to what .ci/select prints: targets, packages, and files of testing/cluster. "./..." is all packages.
SELECTED := all
ALL := $(filter all,$(SELECTED))
ALL_PACKAGES := $(filter all ./...,$(SELECTED))
CHANGED := $(filter ./%,$(SELECTED))
selected = $(if $(ALL),$(1),$(filter $(SELECTED),$(1)))
# $(call among,PACKAGES) are the selected ones of these packages, and $(call beside,PACKAGES) are the other selected packages.
among = $(if $(ALL_PACKAGES),$(1),$(filter $(1:/...=) $(subst /...,/%,$(1)),$(CHANGED)))
beside = $(if $(ALL_PACKAGES),$(call all-but,$(1)),$(filter-out $(call among,$(1)),$(CHANGED)))
# $(call on,PACKAGES,COMMAND) runs the command with the packages, if there are any.
on = $(if $(1),$(2) $(1),@true)

# The oldest and the newest version that workers support.
PYTHON_RANGE := 3.9 3.15

.PHONY: $(CHECKS_BUSY) $(CHECKS_WAITING) $(CHECKS_COMPUTING) compat $(PYTHON_RANGE:%=python-%) library-environment shim-bytecode ui-built lint-go lint-new lint-workflows

# The tests draw the same random cases each time. With RAPID_SEED=0 they draw new ones, as go test does.
test race $(CHECKS_BUSY) $(CHECKS_WAITING) $(CHECKS_COMPUTING): export RAPID_SEED ?= 1
race race-packages race-simulated race-programs: export CGO_ENABLED = 1

# The tests' workers share the bytecode of the shim. Those of PYTHON_RANGE compile it at each start, as users' workers do.
SHIM := $(CURDIR)/exec/python/shim
COMPILE_SHIM := -m compileall -qf --invalidation-mode checked-hash "$(SHIM)/belfry_shim" "$(SHIM)/valstorm"
test check-all $(CHECKS_BUSY): export GOFLAGS := $(GOFLAGS) '-ldflags=-w -X "github.com/belfryhq/belfry/exec/python.compiledShim=$(SHIM)"'
test check-all: shim-bytecode
shim-bytecode:
	@python3 $(COMPILE_SHIM)

# LONG_ONLY contain long tests and no product code. make test does not compile them, so make check runs all their tests.
LONG_ONLY := ./testing/page ./testing/chaos ./testing/sequence ./testing/bench ./testing/compare \
	./testing/internal/jobs ./testing/internal/libraries ./testing/internal/promises

# The race detector makes tests several times slower. A package has it for all its tests, unless one of these lists names it.
# The tests of PROGRAMS drive the built program. That has it only for the kills and failovers of RACED.
PROGRAMS := ./testing/internal/effects ./testing/cluster ./testing/sequence ./testing/page ./testing/chaos
RACED := '^Test(Kill9|StepsKill9OfTheLeader|MessagesKill9OfTheLeader|TriggersKill9|RetryManySurvivesAKill|RunOfAKilledExecutorIsRepeated|ANodeRestartsWhileAnExecutorRuns|StoppedLeaderHandsOverFirst|DeadNodeIsReportedAndRemoved|MembersRestart)$$'
# SIMULATED have it for their short tests.
SIMULATED := ./node/scheduler ./node/service ./testing/sim
# UNRACED have few goroutines, or test Python code.
UNRACED := ./cli/... ./node/web/sheet ./eventlog/blocks ./eventlog/check/... ./projection \
	./exec/credential ./exec/sys/ansi ./exec/packages/lock ./exec/python/shim ./exec/packages/script ./exec/wire ./exec/workflows \
	./node/auth/access ./node/api ./node/service/verify ./node/manual ./node/cluster/boltfile ./node/query \
	./node/command ./node/command/celery ./node/command/cron ./node/command/datetext ./node/command/expression ./node/command/webhook \
	./node/record ./node/clock ./node/scheduler/fair ./node/service/template ./node/manual/search ./node/query/ledger ./node/record/signature \
	./testing/arch ./testing/compat ./testing/property ./testing/reference \
	./testing/internal/longtests ./testing/internal/openapi ./testing/internal/timecases ./testing/internal/typecheck

# The third list gets little processor time until the others end, so its timeout must cover them too.
LONG_TIMEOUT := 45m
$(CHECKS_COMPUTING): LONG_TIMEOUT := 80m

RACE_TIMES ?= 1
# A program with the race detector sleeps for a second before it exits, and tests wait for each exit.
LONG = GORACE="atexit_sleep_ms=50 suppressions='$(CURDIR)/.ci/races'" $(GO) test $(TEST_FLAGS) -count=$(RACE_TIMES) -timeout $(LONG_TIMEOUT)
# Tests that use synctest run on one processor (-cpu 1): the race detector of Go 1.26 crashes when two
# threads run timers of one bubble at the same moment. It finds races on one processor, too.
RACE = $(LONG) -race -cpu 1 -p 3 -parallel 3
all-but = $$($(GO) list ./... | grep -vxF "$$($(GO) list $(1))")
LONGTESTS = $(GO) run ./testing/internal/longtests
directories = $$($(GO) list $(1) | sed "s|^$$($(GO) list -m)|.|")
# $(call long-tests,PATHS,FLAGS) runs the tests that make test leaves out, of directories or of their files.
long-tests = tests=$$($(LONGTESTS) $(1)) && { test -z "$$tests" || $(LONG) $(2) $$tests; }

programs: ## run the long tests of the real program
ifdef ALL
	$(call long-tests,./testing/cluster,-parallel 8 -skip $(RACED))
else
	@$(call long-tests,$(addprefix ./,$(filter %_test.go,$(SELECTED))),-parallel 8)
endif

page: ## use the web UI in Chromium
	$(LONG) -parallel 4 ./testing/page

LONG_PACKAGES = $(call among,$(UNRACED) ./node/scheduler ./node/service)
long-packages: ## run the long tests of the packages that need no race detector
	$(if $(LONG_PACKAGES),$(call long-tests,$(if $(ALL),,-optional) $(call directories,$(LONG_PACKAGES))))
	$(call on,$(call among,./testing/bench ./testing/compare),$(LONG))

race-packages: ## run the tests of concurrent packages with the race detector
	$(call on,$(call beside,$(PROGRAMS) $(UNRACED) $(SIMULATED) $(LONG_ONLY)),$(RACE))

race-simulated: ## run the short tests in simulated time with the race detector
	$(call on,$(call among,$(SIMULATED)),$(RACE) -short)

race-programs: ## kill nodes that have the race detector
	$(LONG) -race -parallel 4 -run $(RACED) ./testing/cluster

sim-short: ## simulate 10 clusters, and the calendar up to the first change of the clocks
	export SIM_SEEDS=10 WHOLE_DAYS=100 GOMAXPROCS=1 GOGC=800; $(call long-tests,./testing/sim)

STORMS := '^Test(Storm|DiskFilledByBelfry)$$'
chaos-short: ## damage files, cut links, play an operator, and throw faults for a minute
	$(LONG) -parallel 4 -skip $(STORMS) ./testing/chaos ./testing/sequence
	CHAOS_SEED=1 CHAOS_MINUTES=1 $(LONG) -v -run $(STORMS) ./testing/chaos

promises: library-environment ## follow the last release's guides with this program
	$(LONG) -parallel 3 ./testing/internal/promises

kubernetes: ## validate the manifests, and run them and the compose file in namespaces; needs root
	$(GO) -C testing/internal/kubernetes test -vet=off -count=1 -parallel 4 -timeout 20m .

# Without EFFECTS_SEEDS, each test plays its own short round.
EFFECTS_SEED ?= 1
effects: ## combine features on real nodes, and check what the functions did: EFFECTS_SEEDS seeds from EFFECTS_SEED (1) on
	export EFFECTS_SEEDS=$(EFFECTS_SEEDS) EFFECTS_SEED=$(EFFECTS_SEED); $(call long-tests,./testing/internal/effects,-parallel 8)

libraries: library-environment ## run functions with real Python libraries; needs micromamba, PostgreSQL and Redis
	$(LONG) -parallel 4 ./testing/internal/libraries

jobs: library-environment ## run one table of jobs in every way, also on the last release; needs micromamba
	$(LONG) -parallel 8 ./testing/internal/jobs

library-environment:
	@if command -v micromamba >/dev/null; then $(MAKE) -s bin/libraries/environment.yml && bin/libraries/bin/python $(COMPILE_SHIM); \
	else .ci/missing micromamba "install micromamba"; fi

bin/libraries/environment.yml: testing/internal/libraries/environment.yml
bin/bench/environment.yml: testing/bench/environment.yml
bin/libraries/environment.yml bin/bench/environment.yml:
	rm -rf $(@D)
	micromamba create -qy -p "$(abspath $(@D))" --override-channels -c conda-forge -f $<
	cp $< $@

python-range: ## run the short tests of workers on the oldest and the newest Python; needs micromamba
	@if command -v micromamba >/dev/null; then $(MAKE) --no-print-directory -k $(PYTHON_RANGE:%=python-%); \
	else .ci/missing micromamba "install micromamba"; fi

$(PYTHON_RANGE:%=python-%): python-%: bin/python-%/bin/python3
	PATH="$(abspath $(<D)):$$PATH" $(LONG) -short -parallel 4 ./exec/python ./exec/python/shim

bin/python-%/bin/python3:
	micromamba create -qy -p "$(abspath bin/python-$*)" --override-channels -c conda-forge python=$*

modules: ## check go.mod and go.sum
	$(GO) mod verify
	$(GO) mod tidy -diff
	$(GO) -C testing/bench/burst mod tidy -diff
	$(GO) -C testing/internal/kubernetes mod tidy -diff

compat: ## check that no public name of the last release is gone
	$(GO) test -count=1 ./testing/compat

ui-built: # the committed page is what its sources make
	@if command -v npm >/dev/null; then $(MAKE) --no-print-directory ui && git diff --exit-code --stat -- node/web/dist; \
	else .ci/missing npm "install Node.js 26"; fi

# The linters are pinned: a new version finds new things, in a change of its own.
GOLANGCI_LINT_VERSION := 2.16.0
GOLANGCI_LINT := bin/golangci-lint-$(GOLANGCI_LINT_VERSION)/bin/golangci-lint
ACTIONLINT_VERSION := 1.7.12
ACTIONLINT := bin/actionlint-$(ACTIONLINT_VERSION)/bin/actionlint

# The linter's cache names files by their paths. In a cache that checkouts share, it would look for nolint in the files of another.
lint-go: export GOLANGCI_LINT_CACHE := $(CURDIR)/bin/lint-cache
lint-go:
	@files=$$(gofmt -l cli eventlog exec node projection testing); test -z "$$files" || { echo "not formatted, run gofmt -w on:"; echo "$$files"; exit 1; }
	@if $(MAKE) --no-print-directory $(GOLANGCI_LINT); then $(GOLANGCI_LINT) run; \
	else .ci/missing golangci-lint "fix what kept go install from building it" && $(GO) vet ./...; fi
	$(GO) run ./testing/internal/typecheck windows ./cli/belfry
	GOOS=linux $(GO) vet -C testing/bench/burst .
	GOOS=linux $(GO) vet -C testing/internal/kubernetes .

lint-new:
	@.ci/lint-new

lint-workflows:
	@if $(MAKE) -s $(ACTIONLINT); then $(ACTIONLINT) -shellcheck= -pyflakes= .github/workflows/*.yml; \
	else .ci/missing actionlint "fix what kept go install from building it"; fi

# The build of conda-forge is too old for Go 1.27.
$(GOLANGCI_LINT):
	GOBIN="$(abspath $(@D))" $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(GOLANGCI_LINT_VERSION)

$(ACTIONLINT):
	command -v micromamba >/dev/null && micromamba create -qy -p "$(abspath $(@D)/..)" --override-channels -c conda-forge --no-deps actionlint=$(ACTIONLINT_VERSION) || \
		GOBIN="$(abspath $(@D))" $(GO) install github.com/rhysd/actionlint/cmd/actionlint@v$(ACTIONLINT_VERSION)
