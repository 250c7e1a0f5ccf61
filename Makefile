# Belfry. `make` alone lists the everyday targets.

GO ?= go

# Build and test as the packages are built. With cgo, pebble takes its memory from the C library, which keeps about 100 MiB
# more of it. Only the race detector needs cgo.
export CGO_ENABLED = 0

ifeq ($(MAKELEVEL),0)
# All targets compile alike, so that they share Go's cache. They leave out the data of debuggers, which plain go build has,
# and the C library of zstd, which pebble would link under the race detector.
COMPILER_FLAGS ?= -dwarf=false
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath '-gcflags=all=$(COMPILER_FLAGS)' -ldflags=-w -tags=pebblegozstd
endif

# The compiler and the tests spend less time collecting garbage.
build test check-all: export GOGC ?= 400

# The tests start Python thousands of times. If python3 is a script, as that of pyenv is, they start the interpreter itself.
ifneq ($(shell head -c 2 "$$(command -v python3)" 2>/dev/null | grep '!'),)
test check-all: export PATH := $(shell python3 -c 'import os, sys; print(os.path.dirname(sys.executable))'):$(PATH)
endif

.DEFAULT_GOAL := help
.PHONY: help help-all build wheels run cluster test check check-all lint generate ui bench release

list-targets = awk -F ':.*\#\# ' '/^[a-z0-9-]+:.*\#\# / {printf "  make %-14s %s\n", $$1, $$2}'
help:
	@$(list-targets) Makefile

# The commit and its date, such as 1c2c33a.2026-12-21, which belfry --version shows. Without git it is empty.
COMMIT = $(shell git show -s --format=%h.%cs 2>/dev/null | sed "s/$$/$$(git diff --quiet HEAD 2>/dev/null || echo .modified)/")
build: ## build bin/belfry
	@test -e bin/belfry || echo "The first build takes some minutes. Later ones take seconds."
	$(GO) build -ldflags "-w -X github.com/belfryhq/belfry/cli.commit=$(COMMIT)" -o bin/belfry ./cli/belfry

wheels: build ## build the wheels of the program and of valstorm in bin/wheels, for pip and uv
	rm -f bin/wheels/belfry-*.whl bin/wheels/valstorm-*.whl
	python3 node/deploy/program_wheel.py bin/belfry "$$($(GO) env GOOS)/$$($(GO) env GOARCH)" "$$(bin/belfry sdk bin/wheels)"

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

# make lint runs go vet. Several packages keep the processors busy, so the compiler and the linker get one thread each.
# They end soon, and collect garbage only when they grow large.
TEST_FLAGS := -vet=off -toolexec 'env GOMAXPROCS=1 GOGC=off GOMEMLIMIT=768MiB'

# The tests share bin/test/belfry. Building it first tells go test whether their cached results still apply.
PACKAGES ?= $(call all-but,$(LONG_ONLY))
test: ## run the short tests of all packages, or of PACKAGES=./node/command
	$(GO) build -o bin/test/belfry ./cli/belfry
	@$(GO) test -short $(TEST_FLAGS) -p 4 -parallel 4 -timeout 30m $(PACKAGES)

check: ## run the linters, and the long tests that concern the changes since the upstream branch or CHECK_BASE
	@selected=$$(.ci/select) && $(MAKE) --no-print-directory check-all SELECTED="$$selected"

check-all: ## run the linters and all long tests
	@MAKE="$(MAKE)" .ci/check ui-built
	@MAKE="$(MAKE)" .ci/check "$(call selected,$(CHECKS_BUSY))" "$(call selected,$(CHECKS_WAITING))" "$(call selected,$(CHECKS_COMPUTING))"

lint: lint-go lint-new lint-workflows ## check the format, and run the linters

generate: ## write all that follows from the code: OpenAPI, the manual's reference, and the types of clients
	$(GO) test ./cli -run TestTheReferenceFollowsTheCommands -update
	$(GO) test ./testing/reference -update
	$(MAKE) --no-print-directory ui

ui: ## build the web UI from node/web/ui; needs Node.js 26
	cd node/web/ui && npm ci --no-audit --no-fund && npm run build

release: ## make the packages of a release in bin/release, and try them outside of the checkout
	node/deploy/release

bench: ## run the benchmarks of testing/bench
	$(GO) test -run '^$$' -bench . -skip BesideEtcd -benchtime 1x -timeout 60m ./testing/bench/...

help-all: ## also list the parts of make check-all, and the long campaigns
	@for file in $(MAKEFILE_LIST); do echo "$$file"; $(list-targets) $$file; done

include testing/checks.mk testing/campaigns.mk
