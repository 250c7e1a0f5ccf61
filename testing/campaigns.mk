# Long campaigns, which the Makefile includes. make check-all has a short round of each kind.

.PHONY: race pythons kill9 limits messages steps campaign triggers sim requests compare chaos partitions sequences remedies app-deploys grow nats natscli backup faults cuts upgrade guest

# It skips only the tests that simulate months.
race: ## run the tests with the race detector, RACE_TIMES (1) times
	$(RACE) -skip '^(TestAYear|TestLeapDays|TestLongOutages)$$' $(call all-but,$(PROGRAMS) ./testing/internal/jobs ./testing/internal/libraries ./testing/internal/promises)
	$(LONG) -race -p 1 -parallel 4 $(PROGRAMS)

# A directory with the interpreter as python3 goes first in PATH: tests take that one.
PYTHONS ?= python3.9 python3.10 python3.11 python3.12 python3.13 python3.14 python3.15
pythons: ## run the tests of the Python runtime with each installed version of PYTHONS
	@for name in $(PYTHONS); do \
		python=$$($$name -c 'import sys; print(sys.executable)' 2>/dev/null) || { echo "$$name is not there: left out"; continue; }; \
		dir=$$(mktemp -d) && ln -s "$$python" "$$dir/python3" && $$python --version && \
		PATH="$$dir:$$PATH" $(GO) test -count=1 ./exec/python/... && \
		PATH="$$dir:$$PATH" $(GO) test -count=1 -run 'TestMisbehavingCode|TestWhatEachSandboxClosed' ./testing/cluster; failed=$$?; rm -r "$$dir"; [ $$failed -eq 0 ] || exit 1; \
	done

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
partitions: ## measure how long pools pause in each partial partition
	PARTITION_SECONDS=$(PARTITION_SECONDS) $(GO) test -count=1 -run TestPartialPartitions -parallel 2 -v -timeout 30m ./testing/chaos

SEQUENCES ?= 50
SEQUENCE_SEED ?= 1
SEQUENCE_STEPS ?= 5
SEQUENCES_AT_ONCE ?= 14
sequences: ## play SEQUENCES (50) random sequences of changes, restarts, restores and upgrades, from SEQUENCE_SEED (1) on
	SEQUENCES=$(SEQUENCES) SEQUENCE_SEED=$(SEQUENCE_SEED) SEQUENCE_STEPS=$(SEQUENCE_STEPS) SEQUENCE_UPGRADE=1 $(GO) test -count=1 -v -parallel $(SEQUENCES_AT_ONCE) -timeout 0 ./testing/sequence

REMEDIES_SEEDS ?= 300
REMEDIES_SEED ?= 1
REMEDIES_AT_ONCE ?= 16
remedies: ## follow all printed advice in random order: REMEDIES_SEEDS (300) seeds from REMEDIES_SEED (1) on
	REMEDIES_SEEDS=$(REMEDIES_SEEDS) REMEDIES_SEED=$(REMEDIES_SEED) $(GO) test -count=1 -exec 'env GOMAXPROCS=1 GOGC=400' -run TestRemedies -parallel $(REMEDIES_AT_ONCE) -timeout 0 ./testing/internal/effects

EFFECTS_AT_ONCE ?= 4
app-deploys: ## deploy an application in random order: EFFECTS_SEEDS (100) seeds from EFFECTS_SEED (1) on
	EFFECTS_SEEDS=$(or $(EFFECTS_SEEDS),100) EFFECTS_SEED=$(EFFECTS_SEED) $(GO) test -count=1 -run TestApplicationDeploys -parallel $(EFFECTS_AT_ONCE) -timeout 0 ./testing/internal/effects

INIT_ITEMS ?= 100000
grow: ## kill backup, restore and cluster init at each step, with INIT_ITEMS (100000) items
	INIT_ITEMS=$(INIT_ITEMS) $(GO) test -count=1 -run 'TestInit|TestBackupAndRestoreSurviveKills' -v -timeout 30m ./testing/cluster

# make check-all tries the first of these.
NATS_VERSIONS ?= v2.10.7 v2.10.27 v2.11.17 v2.12.15
nats: ## run, back up and restore on each of NATS_VERSIONS as the external NATS
	NATS_VERSIONS="$(NATS_VERSIONS)" $(GO) test -count=1 -run TestOlderNATS -v -timeout 30m ./testing/cluster

NATS_CLI_VERSION ?= v0.5.1
NATS_CLI ?= $(CURDIR)/bin/natscli/$(NATS_CLI_VERSION)/nats
natscli: ## play the guide for other services with the nats command, through a failover; needs jq
	test -x "$(NATS_CLI)" || GOBIN="$(dir $(NATS_CLI))" $(GO) install github.com/nats-io/natscli/nats@$(NATS_CLI_VERSION)
	NATS_CLI="$(NATS_CLI)" $(GO) test -count=1 -run TestTheNATSCommand -v -timeout 20m ./testing/cluster

backup: ## measure backup and restore of BACKUP_ITEMS (1000000) items
	$(GO) test -run '^$$' -bench BenchmarkBackup -benchtime 1x -timeout 30m ./testing/cluster

FAULTS ?= kill standby,kill leader,kill meta,fill disk,stop standby,stop leader,freeze standby,freeze leader,freeze executor,freeze all,slow disks,slow leader,slow failover,latency,kill executor,two gone,kill all,restart rolling,split standby,split leader
FAULTS_TIMES ?= 3
FAULTS_RATE ?= 200
faults: ## measure the delay that each kind of failure causes, FAULTS_TIMES (3) times each
	FAULTS="$(FAULTS)" FAULTS_TIMES=$(FAULTS_TIMES) FAULTS_RATE=$(FAULTS_RATE) FAULTS_AFTER=8 $(GO) test -count=1 -run TestFaultsByRole -v -timeout 0 ./testing/cluster

beside-etcd: build bin/bench/environment.yml ## give Belfry and etcd slow disks, pauses and kills; PARTS='disks|pauses|failovers' selects
	PATH="$(CURDIR)/bin/bench/bin:$$PATH" BELFRY_PROGRAM="$(CURDIR)/bin/belfry" $(GO) test -run '^$$' -bench 'BesideEtcd/($(or $(PARTS),.))' -benchtime 1x -timeout 0 ./testing/bench

cuts: ## kill -9 at each step of CUTS (5) cuts of history, alone and in a cluster, and cut the logs of all releases
	CUTS=$(or $(CUTS),5) $(GO) test -count=1 -run TestCuts -v -timeout 0 ./testing/cluster
	CUT_ITEMS=100000 CUT_RUNS=1000 CUT_TIMES=100 $(GO) test -count=1 -run SurvivesManyCuts -v -timeout 0 ./node/scheduler

# After 4,200 messages the nodes have compared their states. make check-all sends fewer.
UPGRADE_MESSAGES ?= 4200
ROLLING_RATE ?= 50
upgrade: ## upgrade three nodes under load: one by one to a next release, and from the last release
	ROLLING_RATE=$(ROLLING_RATE) $(GO) test -count=1 -run TestARollingUpgrade -v -timeout 30m ./testing/cluster
	UPGRADE_MESSAGES=$(UPGRADE_MESSAGES) $(GO) test -count=1 -run 'TestUpgrades|WithOtherSettings|MaintenanceBehindNginx' -v -timeout 30m ./testing/cluster

upgrade-pause: ## upgrade a single node with a million runs, with and without preparation; BENCH_DATA=DIR keeps its data
	$(GO) test -run '^$$' -bench 'Upgrade$$' -benchtime 1x -timeout 2h ./testing/bench

GUEST_PARTS ?= single cluster containers
guest: ## run the Debian package of make release, its units, the image and the compose file in a virtual machine; needs root
	testing/guest/run $(GUEST_PARTS)
