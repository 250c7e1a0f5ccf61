# Belfry. `make` alone says what there is.

GO ?= go

# Build and test as the packages are built. With cgo, pebble takes its memory from the C library, which keeps about 100 MiB
# more of it. Only the race detector needs cgo.
export CGO_ENABLED = 0
race race-packages race-simulated race-programs: export CGO_ENABLED = 1

# The linter is pinned: a new version finds new things, in a change of its own. Choose one that conda-forge has.
GOLANGCI_LINT_VERSION := 2.12.2
GOLANGCI_LINT := bin/golangci-lint-$(GOLANGCI_LINT_VERSION)/bin/golangci-lint

.DEFAULT_GOAL := help
.PHONY: help build run cluster test check modules compat race race-packages race-simulated programs race-programs release sim-short chaos-short lint generate ui ui-built bench kill9 cuts limits messages steps campaign triggers sim requests compare chaos partitions faults grow nats backup sequences upgrade pythons libraries effects kubernetes

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / {printf "  make %-8s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

# The commit and its date, such as 1c2c33a.2026-12-21, which belfry --version shows. Without git it is empty.
COMMIT = $(shell git show -s --format=%h.%cs 2>/dev/null | sed "s/$$/$$(git diff --quiet HEAD 2>/dev/null || echo .modified)/")
build: ## build bin/belfry
	$(GO) build -ldflags "-X github.com/belfryhq/belfry/cli.commit=$(COMMIT)" -o bin/belfry ./cli/belfry

run: build ## build, and run a node with its data in ./data
	./bin/belfry up --data ./data

CLUSTER_NATS := nats://127.0.0.1:4221,nats://127.0.0.1:4222,nats://127.0.0.1:4223
CLUSTER_JOIN := 127.0.0.1:7421,127.0.0.1:7422,127.0.0.1:7423
cluster: build ## build, and run three nodes with their data in ./data/n1 to n3; prints their status
	@mkdir -p -m 700 data/n1 data/n2 data/n3
	@ls data/n[123]/secrets.key >/dev/null 2>&1 || ./bin/belfry cluster key --secrets --data data/n1 2>/dev/null
	@set -- data/n[123]/secrets.key; for n in 1 2 3; do test -e data/n$$n/secrets.key || cp -p $$1 data/n$$n/; done
	@trap 'trap - INT TERM EXIT; kill 0; wait' INT TERM EXIT; \
	for n in 1 2 3; do \
		./bin/belfry node --name n$$n --data ./data/n$$n --bootstrap-expect 3 --join $(CLUSTER_JOIN) --log-level warn \
			--nats-addr 127.0.0.1:422$$n --http-addr 127.0.0.1:842$$n --raft-addr 127.0.0.1:742$$n --cluster-addr 127.0.0.1:622$$n & \
	done; \
	while sleep 3; do ./bin/belfry --nats $(CLUSTER_NATS) cluster status | sed '/^stream/,$$d'; done

# The tests draw the same random cases each time. With RAPID_SEED=0 they draw new ones, as go test does.
test race race-packages race-simulated programs race-programs sim-short: export RAPID_SEED ?= 1
# The tests of testing/cluster often wait, so they go first.
test: ## run the tests in a few minutes; long ones are left out
	$(GO) test -short -vet=off -p 4 -timeout 30m ./testing/cluster ./...

# What CI runs. Go remembers that the tests of make test have passed. Tests of real processes often wait, so the checks
# of BESIDE use the processors meanwhile. race-simulated also compiles most of what the later checks with the race detector need.
CHECKS := modules test programs kubernetes effects libraries race-packages race-programs chaos-short
BESIDE := race-simulated lint sim-short
check: ui-built ## run everything that CI runs
	@MAKE="$(MAKE)" .ci/check "$(CHECKS)" "$(BESIDE)"

modules: ## check go.mod and go.sum
	$(GO) mod verify
	$(GO) mod tidy -diff
	$(GO) -C testing/bench/burst mod tidy -diff
	$(GO) -C testing/internal/kubernetes mod tidy -diff

compat: ## check that nothing is gone that a release offered
	$(GO) test -count=1 ./testing/compat

# The race detector makes tests several times slower, so make check leaves it out where it finds little:
# The tests of PROGRAMS drive the built program. That has it only for the kills and failovers of RACED.
PROGRAMS := ./testing/internal/effects ./testing/cluster ./testing/sequence ./testing/page ./testing/chaos
RACED := '^Test(Kill9|StepsKill9OfTheLeader|MessagesKill9OfTheLeader|TriggersKill9|RetryManySurvivesAKill|RunOfAKilledExecutorIsRepeated|ANodeRestartsWhileAnExecutorRuns|StoppedLeaderHandsOverFirst|DeadNodeIsReportedAndRemoved|MembersRestart)$$'
# UNRACED have few goroutines, and take several times as long with it. They run beside the programs.
UNRACED := ./cli ./cli/internal/... ./eventlog/blocks ./node/judge
# SIMULATED have it for their short tests. sim-short runs the long ones.
SIMULATED := ./node/scheduler ./testing/sim
# SEQUENTIAL compute in one goroutine, or test Python code. They have no long tests, so make test runs all of them.
SEQUENTIAL := ./eventlog/check/... ./node/command/... ./projection ./node/template ./exec/workflows ./testing/arch ./testing/compat ./testing/internal/timecases ./testing/property ./testing/reference \
	./exec/address ./exec/ansi ./exec/credential ./exec/wire ./node/access ./node/api ./node/hook ./node/membership/boltfile ./node/query ./node/record ./node/retry \
	./node/scheduler/fair ./testing/bench ./testing/compare ./cli/crontab ./cli/project ./exec/lock ./exec/script ./exec/python/shim
# BULKY are short tests of node/service with thousands of records or requests, or a day of fake time. make test runs them.
BULKY := '^Test(CreateManyAnswersAlthoughItsRecordsAreTooLong|AListHasEachItemOnceWhileItemsChange|UnmatchedSubjectsAreCounted|EndedItemsAreFoundByNameAtAnySize|APageOfEndedItemsNeedsFewReads|LargeListsAgreeWithAModel|WhereSearchesInParts|CancelManyCancelsWhatMatches|TheJudgeAgreesWithEveryAcceptedSchedule|ErrorsCutLongInputShort)$$'

RACE_TIMES ?= 1
# make lint runs go vet. A program with the race detector sleeps for a second before it exits, and tests wait for each exit.
LONG := GORACE="atexit_sleep_ms=50 suppressions='$(CURDIR)/.ci/races'" $(GO) test -vet=off -count=$(RACE_TIMES) -timeout 45m
# Tests that use synctest run on one processor (-cpu 1): the race detector of Go 1.26 crashes when two
# threads run timers of one bubble at the same moment. It finds races on one processor, too.
RACE := $(LONG) -race -cpu 1 -p 3 -parallel 3
all-but = $$($(GO) list ./... | grep -vxF "$$($(GO) list $(1))")

# It skips only the tests that simulate months.
race: ## run the tests with the race detector, RACE_TIMES (1) times
	$(RACE) -skip '^(TestAYear|TestLeapDays|TestLongOutages)$$' $(call all-but,$(PROGRAMS) ./testing/internal/libraries)
	$(LONG) -race -p 1 -parallel 4 $(PROGRAMS)

race-packages:
	$(RACE) -skip $(BULKY) $(call all-but,$(PROGRAMS) $(UNRACED) $(SIMULATED) $(SEQUENTIAL) ./testing/internal/libraries)

race-simulated:
	$(RACE) -short $(SIMULATED)

programs:
	$(LONG) -parallel 7 -skip $(RACED) ./testing/cluster
	$(LONG) -parallel 4 ./testing/page ./testing/chaos ./testing/sequence $(UNRACED)

race-programs:
	$(LONG) -race -parallel 4 -run $(RACED) ./testing/cluster

kubernetes: ## validate the manifests, and run them and the compose file in namespaces; needs root
	$(GO) -C testing/internal/kubernetes test -vet=off -count=1 -parallel 4 -timeout 20m .

# The default takes about a minute.
EFFECTS_SEEDS ?= 20
EFFECTS_SEED ?= 1
effects: ## combine features on real nodes, and check what the functions did: EFFECTS_SEEDS (20) seeds from EFFECTS_SEED (1) on
	EFFECTS_SEEDS=$(EFFECTS_SEEDS) EFFECTS_SEED=$(EFFECTS_SEED) $(LONG) -parallel 8 ./testing/internal/effects

libraries: ## run functions with real Python libraries; needs micromamba, PostgreSQL and Redis
	@if command -v micromamba >/dev/null; then $(MAKE) -s bin/libraries/environment.yml; \
	else .ci/missing micromamba "install micromamba"; fi
	$(LONG) -parallel 4 ./testing/internal/libraries

bin/libraries/environment.yml: testing/internal/libraries/environment.yml
	rm -rf $(@D)
	micromamba create -qy -p "$(abspath $(@D))" --override-channels -c conda-forge -f $<
	cp $< $@

sim-short: # 50 simulated clusters, and the calendar up to the first change of the clocks
	WHOLE_DAYS=100 $(LONG) $(SIMULATED)
	$(MAKE) --no-print-directory sim SIM_SEED=1 SIM_SEEDS=50

chaos-short: # one minute of chaos; the tests of damaged files are part of programs
	CHAOS_SEED=1 CHAOS_MINUTES=1 $(GO) test -vet=off -count=1 -v -run 'TestStorm|TestPower|TestDiskFilled' ./testing/chaos

# A directory with the interpreter as python3 goes first in PATH: tests take that one.
PYTHONS ?= python3.9 python3.10 python3.11 python3.12 python3.13 python3.14
pythons: ## run the tests of the Python runtime with each installed version of PYTHONS
	@for name in $(PYTHONS); do \
		python=$$($$name -c 'import sys; print(sys.executable)' 2>/dev/null) || { echo "$$name is not there: left out"; continue; }; \
		dir=$$(mktemp -d) && ln -s "$$python" "$$dir/python3" && $$python --version && \
		PATH="$$dir:$$PATH" $(GO) test -count=1 ./exec/python && \
		PATH="$$dir:$$PATH" $(GO) test -count=1 -run 'TestMisbehavingCode|TestWhatEachSandboxClosed' ./testing/cluster; failed=$$?; rm -r "$$dir"; [ $$failed -eq 0 ] || exit 1; \
	done

# The linter's cache names files by their paths. In a cache that checkouts share, it would look for nolint in the files of another.
lint: export GOLANGCI_LINT_CACHE := $(CURDIR)/bin/lint-cache
lint: ## check format, the linters of .golangci.yml with vet, and those of new Python and TypeScript files
	@files=$$(gofmt -l .); test -z "$$files" || { echo "not formatted, run gofmt -w on:"; echo "$$files"; exit 1; }
	@if $(MAKE) --no-print-directory $(GOLANGCI_LINT); then $(GOLANGCI_LINT) run; \
	else .ci/missing golangci-lint "mend what kept go install from building it" && $(GO) vet ./...; fi
	@.ci/lint-new
	GOOS=linux $(GO) vet -C testing/bench/burst .
	GOOS=linux $(GO) vet -C testing/internal/kubernetes .

generate: ## write all that follows from the code: OpenAPI, the manual's reference, and the types of clients
	$(GO) test ./cli -run TestTheReferenceFollowsTheCommands -update
	$(GO) test ./testing/reference -update
	$(MAKE) --no-print-directory ui

ui: ## build the web page from node/web/ui; needs Node and npm
	cd node/web/ui && npm ci --no-audit --no-fund && npm run build

ui-built: # the committed page is what its sources make
	@if command -v npm >/dev/null; then $(MAKE) --no-print-directory ui && git diff --exit-code --stat -- node/web/dist; \
	else .ci/missing npm "install Node and npm"; fi

release: ## make the packages of a release in bin/release, and try them outside of the checkout
	node/deploy/release

bench: ## run the benchmarks of testing/bench
	$(GO) test -run '^$$' -bench . -benchtime 1x -timeout 60m ./testing/bench/...

kill9: ## kill a node (kill -9) during 5,000 items and 10,000 races of cancel and claim
	KILL9_ITEMS=5000 KILL9_SECONDS=20 RACES=10000 $(GO) test -count=1 -run 'TestKill9|TestCancelRaces' -v -timeout 20m ./testing/cluster

limits: ## bill 2,000 customers through an API with a rate, and kill the leader 20 times under a limit
	LIMIT_CUSTOMERS=2000 LIMIT_KILLS=20 $(GO) test -count=1 -run 'TestBillingThrough|TestLimitsKill9' -parallel 1 -v -timeout 30m ./testing/cluster

KILL9_MESSAGES ?= 100000
messages: ## kill one node, and the leader of three, during KILL9_MESSAGES (100000) messages
	KILL9_MESSAGES=$(KILL9_MESSAGES) $(GO) test -count=1 -run TestMessagesKill9 -parallel 1 -v -timeout 20m ./testing/cluster

KILL9_RUNS ?= 1000
steps: ## kill one node, and the leader of three, during KILL9_RUNS (1000) runs of five steps
	KILL9_RUNS=$(KILL9_RUNS) $(GO) test -count=1 -run TestStepsKill9 -parallel 1 -v -timeout 20m ./testing/cluster

CAMPAIGN_CUSTOMERS ?= 5000
campaign: ## the campaign of node/manual/steps.md for CAMPAIGN_CUSTOMERS (5000), as Python and as an automation
	CAMPAIGN_CUSTOMERS=$(CAMPAIGN_CUSTOMERS) $(GO) test -count=1 -run TestACampaignForManyCustomers -v -timeout 20m ./testing/cluster

triggers: ## kill a node that fires 50 triggers a second; pause them; fire 10,000 at once
	TRIGGERS=50 TRIGGER_SECONDS=120 TRIGGER_KILLS=3 PAUSE_SECONDS=120 CHANGE_SECONDS=60 MINUTE_TRIGGERS=10000 $(GO) test -count=1 -run 'TestTriggersKill9|TestPauseRaces|TestScheduleChanges|TestManyTriggersAtOneMoment' -v -timeout 30m ./testing/cluster

SIM_MINUTES ?= 10
SIM_SEED ?= $(shell date +%s)
sim: ## simulate clusters for SIM_MINUTES (10), or SIM_SEEDS of them, on every core
	$(GO) test -vet=off -c -o bin/sim.test ./testing/sim
	@cores=$$(getconf _NPROCESSORS_ONLN); cd testing/sim && seq 0 $$((cores - 1)) | GOMAXPROCS=1 GOGC=800 xargs -P $$cores -I {} \
		env SIM_MINUTES=$(SIM_MINUTES) SIM_SEEDS=$(SIM_SEEDS) SIM_SEED=$(SIM_SEED) SIM_CORE={} SIM_CORES=$$cores \
		../../bin/sim.test -test.run '^TestSeeds$$' -test.timeout 0 -test.v=$(if $(V),true,false)

REQUESTS_MINUTES ?= 10
REQUESTS_SEED ?= $(shell date +%s)
requests: ## send random requests of all kinds for REQUESTS_MINUTES (10)
	REQUESTS_MINUTES=$(REQUESTS_MINUTES) REQUESTS_SEED=$(REQUESTS_SEED) $(GO) test -count=1 -v -run '^TestRequests$$' -timeout 0 ./testing/sim

COMPARE_BATCHES ?= 500
compare: ## compare all reads of this program with those of the program BEFORE, on the logs of make requests
	@test -x "$(BEFORE)" || { echo "BEFORE names no program: run make compare BEFORE=path/to/belfry"; exit 2; }
	logs=$$(mktemp -d) && trap 'rm -r "$$logs"' EXIT && \
	REQUESTS_LOGS=$$logs REQUESTS_BATCHES=$(COMPARE_BATCHES) REQUESTS_SEED=$(REQUESTS_SEED) $(GO) test -count=1 -run '^TestRequests$$' ./testing/sim; made=$$?; \
	REQUESTS_LOGS=$$logs COMPARE_WITH="$(abspath $(BEFORE))" $(GO) test -count=1 -v -timeout 0 ./testing/compare && exit $$made

CHAOS_MINUTES ?= 10
chaos: ## break real processes, disks and files for CHAOS_MINUTES (10)
	CHAOS_MINUTES=$(CHAOS_MINUTES) $(GO) test -count=1 -v -timeout 0 ./testing/chaos

PARTITION_SECONDS ?= 30
partitions: ## measure how long pools pause in each partial partition; PARTITION_RELEASE=dc8552f8 uses its executors
	PARTITION_SECONDS=$(PARTITION_SECONDS) $(GO) test -count=1 -run TestPartialPartitions -parallel 2 -v -timeout 30m ./testing/chaos

SEQUENCES ?= 50
SEQUENCE_SEED ?= 1
SEQUENCE_STEPS ?= 5
SEQUENCES_AT_ONCE ?= 14
sequences: ## play SEQUENCES (50) random sequences of changes, restarts, restores and upgrades, from SEQUENCE_SEED (1) on
	SEQUENCES=$(SEQUENCES) SEQUENCE_SEED=$(SEQUENCE_SEED) SEQUENCE_STEPS=$(SEQUENCE_STEPS) SEQUENCE_UPGRADE=1 $(GO) test -count=1 -v -parallel $(SEQUENCES_AT_ONCE) -timeout 0 ./testing/sequence

INIT_ITEMS ?= 100000
grow: ## kill backup, restore and cluster init at each step, with INIT_ITEMS (100000) items
	INIT_ITEMS=$(INIT_ITEMS) $(GO) test -count=1 -run 'TestInit|TestBackupAndRestoreSurviveKills' -v -timeout 30m ./testing/cluster

# make check tries the first of these.
NATS_VERSIONS ?= v2.10.7 v2.10.27 v2.11.17 v2.12.15
nats: ## run, back up and restore on each of NATS_VERSIONS as the external NATS
	NATS_VERSIONS="$(NATS_VERSIONS)" $(GO) test -count=1 -run TestOlderNATS -v -timeout 30m ./testing/cluster

backup: ## measure backup and restore of BACKUP_ITEMS (1000000) items
	$(GO) test -run '^$$' -bench BenchmarkBackup -benchtime 1x -timeout 30m ./testing/cluster

FAULTS ?= kill standby,kill leader,kill meta,fill disk,stop standby,stop leader,freeze standby,freeze leader,kill executor,two gone,kill all,restart rolling,split standby,split leader
FAULTS_TIMES ?= 3
FAULTS_RATE ?= 200
faults: ## measure the delay that each kind of failure causes, FAULTS_TIMES (3) times each
	FAULTS="$(FAULTS)" FAULTS_TIMES=$(FAULTS_TIMES) FAULTS_RATE=$(FAULTS_RATE) FAULTS_AFTER=8 $(GO) test -count=1 -run TestFaultsByRole -v -timeout 0 ./testing/cluster

cuts: ## kill -9 at each step of CUTS (5) cuts of history, alone and in a cluster, and cut the logs of all releases
	CUTS=$(or $(CUTS),5) $(GO) test -count=1 -run TestCuts -v -timeout 0 ./testing/cluster
	CUT_ITEMS=100000 CUT_RUNS=1000 CUT_TIMES=100 $(GO) test -count=1 -run SurvivesManyCuts -v -timeout 0 ./node/scheduler

# After 4,200 messages the nodes have compared their states. make check upgrades from the last three releases, with fewer.
UPGRADE_FROM ?= e03f9a2 1c2c33a d5bd543 dc8552f8
UPGRADE_MESSAGES ?= 4200
ROLLING_RATE ?= 50
upgrade: ## upgrade three nodes under load: one by one to a next release, and from each commit of UPGRADE_FROM (all releases)
	ROLLING_RATE=$(ROLLING_RATE) $(GO) test -count=1 -run TestARollingUpgrade -v -timeout 30m ./testing/cluster
	UPGRADE_FROM="$(UPGRADE_FROM)" UPGRADE_MESSAGES=$(UPGRADE_MESSAGES) $(GO) test -count=1 -run TestUpgrades -v -timeout 30m ./testing/cluster

# Building the linter takes four minutes of processor time, so it is fetched if micromamba is there.
$(GOLANGCI_LINT):
	command -v micromamba >/dev/null && micromamba create -qy -p "$(abspath $(@D)/..)" --override-channels -c conda-forge golangci-lint=$(GOLANGCI_LINT_VERSION) || \
		GOBIN="$(abspath $(@D))" $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(GOLANGCI_LINT_VERSION)
