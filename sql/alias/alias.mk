# alias.mk: the part of extension.mk that builds and installs what replaces pgvector.

# The extension vector, vecext under pgvector's name (docs/compatibility.md), and the script of
# vecext-adopt (sql/adopt/README.md).
ADOPT_SCRIPT = vecext--pgvector--$(EXTVERSION).sql
ALIAS_SCRIPTS = vector--0.8.6.sql vector--0.8.6--latest.sql vector--latest--0.8.6.sql $(ADOPT_SCRIPT)
STAND_IN = $(BUILD)/alias/vector$(DLSUFFIX)
ADOPT = $(BUILD)/alias/vecext-adopt
EXTRA_CLEAN += $(BUILD)/alias

all: $(ALIAS_SCRIPTS) $(STAND_IN) $(ADOPT)
vector--0.8.6.sql: sql/alias/head.sql $(filter-out sql/extension/00_head.sql,$(SQL_PARTS))
$(ADOPT_SCRIPT): sql/adopt/objects_head.sql $(filter-out sql/extension/0% %/99_end.sql,$(SQL_PARTS)) sql/adopt/objects_end.sql \
	sql/upgrade/owners.sql
vector--0.8.6.sql $(ADOPT_SCRIPT):
	cat $^ >$@
vector--0.8.6--latest.sql: $(UPGRADE_SOURCES)
	$(call upgrade_script,vector,$(UPGRADES)) >$@
vector--latest--0.8.6.sql: $(UPGRADE_SOURCES)
	$(call upgrade_script,vector,) >$@

$(STAND_IN): src/alias/stand_in.cpp $(SERVER_STAMP)
	@mkdir -p $(@D)
	$(CXX) $(CXXFLAGS) $(CPPFLAGS) -fPIC $(MODULE_FLAGS) -o $@ $< $(LDFLAGS) $(BE_DLLLIBS)

# One file, so that it can be copied to any machine with psql.
$(ADOPT): sql/adopt/vecext-adopt.sh sql/adopt/catalog.sql sql/adopt/rounding.sql sql/adopt/indexes.sql
	@mkdir -p $(@D)
	sed -e 's/@VERSION@/$(EXTVERSION)/' $(foreach part,$(filter %.sql,$^),-e '/^@SQL@$$/r $(part)') -e '/^@SQL@$$/d' $< >$@
	chmod 755 $@

.PHONY: install-adopt uninstall-adopt
install: install-adopt
install-adopt: $(ADOPT) $(ADOPT_SCRIPT)
	$(MKDIR_P) '$(DESTDIR)$(bindir)' '$(DESTDIR)$(mandir)/man1' '$(DESTDIR)$(datadir)/extension'
	$(INSTALL_SCRIPT) $(ADOPT) '$(DESTDIR)$(bindir)/'
	$(INSTALL_DATA) sql/adopt/vecext-adopt.1 '$(DESTDIR)$(mandir)/man1/'
	$(INSTALL_DATA) $(ADOPT_SCRIPT) '$(DESTDIR)$(datadir)/extension/'
uninstall: uninstall-adopt
uninstall-adopt:
	rm -f '$(DESTDIR)$(bindir)/vecext-adopt' '$(DESTDIR)$(mandir)/man1/vecext-adopt.1' \
		'$(DESTDIR)$(datadir)/extension/$(ADOPT_SCRIPT)'

.PHONY: install-alias uninstall-alias
install-alias: install $(ALIAS_SCRIPTS) $(STAND_IN)
	sql/alias/install.sh install '$(DESTDIR)$(datadir)/extension' '$(DESTDIR)$(pkglibdir)' $(DLSUFFIX)
uninstall-alias:
	sql/alias/install.sh uninstall '$(DESTDIR)$(datadir)/extension' '$(DESTDIR)$(pkglibdir)' $(DLSUFFIX)
