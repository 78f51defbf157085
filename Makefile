# vecext: the commands. `make help` lists them.
#
# The extension itself is built by extension.mk (PGXS); the core library, the
# unit tests, the fuzzers and the benchmarks by CMake, below $(BUILD).

.DEFAULT_GOAL := all

BUILD = build
MACHINE_JOBS := $(shell cmake/jobs.sh)
JOBS_FLAG = $(filter -j%,$(MAKEFLAGS))
export JOBS ?= $(or $(JOBS_FLAG:-j%=%),$(MACHINE_JOBS))
EXTENSION = --no-print-directory -f extension.mk
# An empty list of suites means a whole tier; see test/suites.tsv.
SUITES ?=

# Where ccache is installed, clones share what they compile: paths are relative to the
# clone. Its depend mode saves a run of the preprocessor for each file that it lacks.
# It is looked up for each recipe, because a prerequisite may have just installed it.
export CMAKE_CXX_COMPILER_LAUNCHER = $(shell { [ -z "$$HOME" ] || [ -w "$$HOME" ]; } && command -v ccache)
export CCACHE_BASEDIR = $(CURDIR)
export CCACHE_NOHASHDIR = 1
export CCACHE_DEPEND = 1

.PHONY: help
help: ## List the commands
	@echo 'usage: make COMMAND'
	@sed -n 's/^\([a-z][a-z-]*\):.*## \(.*\)/  \1\t\2/p' Makefile | expand -t 20

.PHONY: deps deps-check deps-extension
deps: ## Install what is needed to build and test (Debian packages; root or sudo)
	@.ci/deps.sh
deps-check: ## Install only what is needed for the main tests
	@.ci/deps.sh packages-build.txt packages-cluster.txt packages.txt
deps-extension: ## Install only what is needed to build the extension
	@.ci/deps.sh packages-extension.txt

.PHONY: all core
all: ## Build the extension, on all cores (the default)
	@cmake/prerequisites.sh
	@$(MAKE) $(EXTENSION) $(if $(JOBS_FLAG:-j%=%),,-j $(JOBS)) all
core: ## Build only the core library
	@$(MAKE) $(EXTENSION) core

.PHONY: install uninstall
install: all ## Install the extension into the PostgreSQL that pg_config names
	@$(MAKE) $(EXTENSION) install
uninstall: ## Remove the extension from that PostgreSQL
	@$(MAKE) $(EXTENSION) uninstall

.PHONY: install-alias uninstall-alias
install-alias: all ## Install it as extension vector, too, unless pgvector is there
	@$(MAKE) $(EXTENSION) install-alias
uninstall-alias: ## Remove the alias
	@$(MAKE) $(EXTENSION) uninstall-alias

.PHONY: cluster install-cluster
cluster: ## Build the sidecar, build/cluster/vecextd
	@cmake/build.sh cluster $(BUILD)/cluster all $(CMAKE_FLAGS)
install-cluster: cluster ## Install the sidecar below PREFIX (/usr/local)
	@cmake --install $(BUILD)/cluster --prefix $(or $(PREFIX),/usr/local)

.PHONY: deps-gpu gpu install-gpu uninstall-gpu
SERVER_PROGRAMS = $(DESTDIR)$(or $(shell $(or $(PG_CONFIG),pg_config) --bindir),$(error pg_config does not run))
deps-gpu: ## Install what is needed to build the GPU helper
	@.ci/deps.sh packages-extension.txt packages-gpu.txt
gpu: ## Build the optional helper for index builds on a GPU, build/gpu/vecext-gpu
	@cmake/build.sh gpu $(BUILD)/gpu all $(CMAKE_FLAGS)
install-gpu: gpu ## Install it into the PostgreSQL that pg_config names
	install -D -m 755 $(BUILD)/gpu/vecext-gpu '$(SERVER_PROGRAMS)/vecext-gpu'
uninstall-gpu: ## Remove the GPU helper
	rm -f '$(SERVER_PROGRAMS)/vecext-gpu'

.PHONY: dashboard dashboard-tools
DASHBOARD = cluster/dashboard/source
dashboard: dashboard-tools ## Renew cluster/dashboard/built after a change of its sources (needs Node)
	@npm --prefix $(DASHBOARD) --silent run build
dashboard-tools: $(DASHBOARD)/node_modules/.package-lock.json ## Install the npm packages that the dashboard needs
$(DASHBOARD)/node_modules/.package-lock.json: $(DASHBOARD)/package.json $(DASHBOARD)/package-lock.json
	@command -v npm >/dev/null || { echo 'A change of the dashboard needs node and npm.' >&2; exit 1; }
	@npm --prefix $(DASHBOARD) ci --ignore-scripts --no-audit --no-fund

.PHONY: deb
deb: ## Build Debian packages of the extension and the sidecar, build/deb/*.deb (GPU=yes adds the helper)
	@.ci/deps.sh packages-build.txt packages-deb.txt
	@$(MAKE) --no-print-directory all
	@$(MAKE) --no-print-directory cluster
ifeq ($(GPU),yes)
	@.ci/deps.sh packages-gpu.txt
	@$(MAKE) --no-print-directory gpu
endif
	@cluster/packaging/build.sh

.PHONY: wheel bundle
wheel: ## Build a Python wheel with PostgreSQL, the extension and the sidecar, build/dist/*.whl
	@.ci/deps.sh packages-build.txt packages-bundle.txt
	@$(MAKE) --no-print-directory all
	@$(MAKE) --no-print-directory cluster
	@cluster/packaging/wheel/backend.py $(BUILD)/dist
bundle: ## Build a tarball of the same programs and etcd, which runs from any folder, build/dist/*.tar.gz
	@.ci/deps.sh packages-build.txt packages-bundle.txt packages-cluster.txt
	@$(MAKE) --no-print-directory all
	@$(MAKE) --no-print-directory cluster
	@cluster/packaging/wheel/bundle.py $(BUILD)/dist

.PHONY: quickstart
quickstart: ## Build, start PostgreSQL and sidecar in ./storage, load data and search it
	@docs/quickstart/prepare.sh packages-build.txt
	@docs/quickstart/run.sh

.PHONY: cluster-demo
cluster-demo: ## Build, start three peers in ./storage/cluster-demo, and search and write while one is killed
	@$(if $(VECEXTD),.ci/deps.sh,docs/quickstart/prepare.sh) packages-build.txt packages-cluster.txt
	@docs/cluster-demo/run.sh

.PHONY: site
SITE_TOOLS = $(BUILD)/site-tools
site: $(SITE_TOOLS)/requirements.txt ## Build the manual as a website, build/site/index.html (REPOSITORY=URL for links to the sources)
	@PYTHONDONTWRITEBYTECODE=1 NO_MKDOCS_2_WARNING=1 $(SITE_TOOLS)/bin/mkdocs build -f docs/site/mkdocs.yml -d $(abspath $(BUILD))/site
$(SITE_TOOLS)/requirements.txt: docs/site/requirements.txt
	python3 -m venv $(SITE_TOOLS)
	$(SITE_TOOLS)/bin/pip install -q --disable-pip-version-check -r $<
	@cp $< $@

.PHONY: start stop
start: ## Start the quickstart's servers again
	@docs/quickstart/run.sh start
stop: ## Stop the servers of the quickstart and the cluster demo
	@docs/cluster-demo/run.sh stop
	@docs/quickstart/sidecar.sh stop "$$(test/harness/server.sh where "$${VECEXT_STORAGE:-storage}")"
	@test/harness/server.sh stop "$${VECEXT_STORAGE:-storage}"

.PHONY: check check-more check-long
check: $(if $(SUITES)$(filter yes,$(MORE)),deps,deps-check) ## Run the main tests against throw-away servers (MORE=yes adds check-more; SUITES="lint unit ..." names others)
	@test/harness/run_all $(if $(filter yes,$(MORE)),,--tier check) $(SUITES)
check-more: deps ## Run the other tests that CI runs
	@test/harness/run_all --tier more $(SUITES)
check-long: deps ## Run all tests at full length, for hours (PART=N for half an hour of them)
	@.ci/deps.sh packages-deb.txt packages-arm64.txt || echo 'The suites that need those packages will be skipped.'
	@test/harness/run_all --tier long $(if $(PART),--part $(PART)) $(SUITES)

.PHONY: unit
unit: ## Build and run the core's unit tests
	cmake/build.sh test/unit $(BUILD)/unit all $(CMAKE_FLAGS)
	ctest --test-dir $(BUILD)/unit --output-on-failure

.PHONY: installcheck
installcheck: ## Run the SQL regression tests in an installed, running PostgreSQL
	@$(MAKE) $(EXTENSION) installcheck

.PHONY: bench
bench: ## Measure speed beside peers (SCENARIOS="search-c128 ...", "--markdown all"; see bench/run)
	@bench/run $(or $(SCENARIOS),kernels scan)

.PHONY: fuzz
fuzz: ## Fuzz every parser of the core (FUZZ_SECONDS each, 60 unless told)
	@FUZZ_SECONDS=$${FUZZ_SECONDS:-60} test/fuzz/run.sh

.PHONY: format lint tidy
format: ## Format the C++ sources in place
	@test/lint/sources.sh | xargs clang-format-16 -i
lint: ## Check the format, and run the checks of test/lint
	@test/harness/suite/linters.sh format
	@test/harness/run_all lint
tidy: ## Run clang-tidy over the core (slow; not part of check)
	cmake -S src/core -B $(BUILD)/tidy -DVECEXT_UNITY=OFF -DCMAKE_EXPORT_COMPILE_COMMANDS=ON >/dev/null
	run-clang-tidy-22 -quiet -p $(BUILD)/tidy -j $(JOBS) -extra-arg=-Wno-unknown-warning-option 'src/core/'

.PHONY: clean
clean: ## Remove everything that was built (not ./storage)
	@test/harness/stop_all.sh $(BUILD)
	@[ ! -e "$$($(or $(PG_CONFIG),pg_config) --pgxs 2>/dev/null)" ] || $(MAKE) $(EXTENSION) clean
	rm -rf $(BUILD)
