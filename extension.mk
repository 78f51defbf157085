# extension.mk: builds and installs the PostgreSQL extension with PGXS. The
# Makefile calls it; it is a file of its own because it cannot be read before
# PostgreSQL's development files are installed, while `make deps` must work.
#
# Relies on src/core/CMakeLists.txt for the core library, which it links whole.

EXTENSION = vecext
EXTVERSION = 0.5.0
MODULE_big = vecext

PG_CONFIG ?= pg_config
BUILD = build
CORE_LIB = $(BUILD)/core/libvecext_core.a

SOURCES = $(sort $(wildcard src/*.cpp src/pg/*.cpp src/pg/*/*.cpp src/types/*.cpp src/payload/*.cpp src/payload/*/*.cpp \
	src/workers/*.cpp src/pages/*.cpp src/candidates/*.cpp src/hnsw/*.cpp src/hnsw/*/*.cpp \
	src/inverted/*.cpp src/inverted/*/*.cpp src/search/*/*.cpp src/foreign/*.cpp src/versions/*.cpp src/guards/*.cpp))
# Most sources are compiled in groups (cmake/unity.py), unless UNITY=no is given or Python is
# missing. Graph walks stay apart, so that other code cannot change what is inlined in them.
UNITY ?= yes
APART = $(wildcard src/hnsw/search/*_walk.cpp) src/hnsw/search/descent.cpp src/hnsw/write/neighbour_search.cpp
ifeq ($(UNITY),yes)
UNITS := $(shell command -v python3 >/dev/null && cmake/unity.py $(BUILD)/extension/unit $(filter-out $(APART),$(SOURCES)))
endif
OBJS = $(patsubst %.cpp,%.o,$(if $(UNITS),$(UNITS) $(APART),$(SOURCES)))
SQL_PARTS = $(sort $(wildcard sql/extension/*.sql))
# The folders FROM--TO, oldest first (sql/upgrade/README.md).
UPGRADES := $(shell ls -d sql/upgrade/*--* | sort -t . -k 1,1 -k 2,2n -k 3,3n)
upgrade_parts = $(foreach folder,$(1),$(sort $(wildcard $(folder)/*.sql)))
UPGRADE_SCRIPTS = $(UPGRADES:sql/upgrade/%=$(EXTENSION)--%.sql)
DATA_built = $(EXTENSION)--$(EXTVERSION).sql $(UPGRADE_SCRIPTS)
DATA = $(wildcard sql/released/$(EXTENSION)--*.sql)
# The extension vecext_fdw sends its requests by a library that needs libcurl. vecext builds without it.
TRANSPORT = src/foreign/http/transport
HAS_CURL := $(shell command -v curl-config)
WRAPPER_LIBRARY = vecext_fdw$(DLSUFFIX)
WRAPPER = $(if $(HAS_CURL),$(WRAPPER_LIBRARY))
DATA += $(wildcard sql/fdw/vecext_fdw*)
EXTRA_CLEAN = $(SOURCES:.cpp=.o) $(SOURCES:.cpp=.d) $(BUILD)/extension $(ALIAS_SCRIPTS) $(WRAPPER_LIBRARY) $(TRANSPORT).[od]

REGRESS = $(sort $(patsubst sql/%.sql,%,$(wildcard sql/*.sql)))
REGRESS_OPTS = --inputdir=. --outputdir=$(BUILD)/regress --load-extension=vecext

# INJECTION=yes: with the pause points of src/pg/injection.h, for tests.
PG_CPPFLAGS = $(if $(INJECTION),-DVECEXT_INJECTION) -Isrc -Iinclude -isystem $(shell $(PG_CONFIG) --includedir-server) \
	-idirafter src/pg/fallback
# Backtraces name functions without PostgreSQL's -g. CXXFLAGS=-g1 in the environment adds line numbers.
OPTIMIZE ?= -O2 -g0
PG_CXXFLAGS = -std=c++20 $(OPTIMIZE) -Wall -Wextra $(if $(filter yes 1,$(WERROR)),-Werror) -Wno-register -Wno-unused-parameter -fvisibility=hidden -ffp-contract=off -MD -MP -pthread
# The core's build lists the libraries that it has found. Archives keep their symbols hidden: see VECEXT_STEMMER there.
HIDE_ARCHIVES = -Wl,--exclude-libs,ALL
SHLIB_LINK = $(CORE_LIB) @$(CORE_LIB:.a=.link) $(if $(filter darwin,$(PORTNAME)),,$(HIDE_ARCHIVES))
MODULE_FLAGS = $(if $(filter darwin,$(PORTNAME)),-bundle,-shared)

# The kernels are dispatched at run time, so inlining them into JIT-compiled
# expressions could only pin one instruction set: no bitcode is built.
override with_llvm = no

# The core and the extension must have one compiler, for the sake of OpenMP's runtime. That is CXX or
# the system's, and not the one that built PostgreSQL, which may be missing here.
COMPILER_CXX := $(if $(filter default,$(origin CXX)),c++,$(filter-out ccache %/ccache,$(CXX)))
USER_CXXFLAGS := $(if $(filter environment,$(origin CXXFLAGS)),$(CXXFLAGS))
IS_CLANG := $(findstring clang,$(shell $(COMPILER_CXX) --version))
# Clang warns about the options and macros of a PostgreSQL that GCC has built.
CLANG_QUIET = unknown-warning-option cast-function-type-strict ignored-attributes deprecated-volatile sign-compare
PG_CXXFLAGS += $(if $(IS_CLANG),$(CLANG_QUIET:%=-Wno-%)) $(USER_CXXFLAGS)

PGXS := $(shell $(PG_CONFIG) --pgxs)
include $(PGXS)
override CXX := $(CMAKE_CXX_COMPILER_LAUNCHER) $(COMPILER_CXX)
# PGXS links with this.
COMPILER = $(CXX) $(CXXFLAGS)

# GCC takes an included source for a header, where unnamed namespaces would be a mistake. It
# also reports initialized variables as maybe uninitialized, depending on the grouping.
# UNITY=no keeps both warnings. The parameter spares it the collection of garbage, as in cmake/unity.cmake.
GCC_UNITY_FLAGS = -Wno-subobject-linkage -Wno-maybe-uninitialized --param=ggc-min-heapsize=786432
$(BUILD)/extension/%.o: override CXXFLAGS += $(if $(IS_CLANG),,$(GCC_UNITY_FLAGS))

-include $(OBJS:.o=.d) $(TRANSPORT).d

# The archive also looks new while the sidecar's build is still writing it.
$(shlib): $(CORE_LIB) | await-core
.PHONY: await-core
await-core: $(CORE_LIB)
	@! command -v flock >/dev/null || [ ! -e $(BUILD)/core/lock ] || flock $(BUILD)/core/lock true

# Objects for another PostgreSQL are compiled again. They wait for the core, whose build takes all cores.
SERVER_STAMP = $(BUILD)/extension/postgresql-$(MAJORVERSION)
$(OBJS) $(TRANSPORT).o: $(SERVER_STAMP) | $(CORE_LIB)
$(SERVER_STAMP):
	@mkdir -p $(@D) && rm -f $(@D)/postgresql-* && touch $@

all: $(WRAPPER)
$(WRAPPER_LIBRARY): $(TRANSPORT).o
	$(CXX) $(MODULE_FLAGS) -o $@ $< $(LDFLAGS) $(BE_DLLLIBS) -lcurl

.PHONY: install-wrapper uninstall-wrapper
install: install-wrapper
install-wrapper: $(WRAPPER) installdirs-lib
	$(if $(WRAPPER),$(INSTALL_SHLIB) $(WRAPPER) '$(DESTDIR)$(pkglibdir)/',@echo '$(WRAPPER_LIBRARY) is left out, because libcurl is missing.')
uninstall: uninstall-wrapper
uninstall-wrapper:
	rm -f '$(DESTDIR)$(pkglibdir)/$(WRAPPER_LIBRARY)'

.PHONY: core
core $(CORE_LIB): $(shell find src/core include -type f)
	CXX='$(COMPILER_CXX)' CXXFLAGS='$(USER_CXXFLAGS)' cmake/build.sh src/core $(BUILD)/core all $(CMAKE_FLAGS)

$(EXTENSION)--$(EXTVERSION).sql: $(SQL_PARTS)
	cat $(SQL_PARTS) >$@

# $(call upgrade_script,NAME,FOLDERS) prints the update of the extension NAME.
upgrade_script = sed 's/@NAME@/$(1)/' sql/upgrade/head.sql $(call upgrade_parts,$(2)) sql/upgrade/end.sql sql/upgrade/owners.sql
UPGRADE_SOURCES = $(call upgrade_parts,sql/upgrade $(UPGRADES))
$(UPGRADE_SCRIPTS): $(EXTENSION)--%.sql: $(UPGRADE_SOURCES)
	$(call upgrade_script,$(EXTENSION),sql/upgrade/$*) >$@

include sql/alias/alias.mk

# For the quickstart's progress bar.
.PHONY: count-objects
count-objects:
	@echo $(words $(OBJS) $(WRAPPER))

# A recall curve that arrives during a test would change its results.
installcheck: export PGOPTIONS += -c vecext.measure_recall=off
installcheck: | $(BUILD)/regress
$(BUILD)/regress:
	mkdir -p $@
