# alias.mk: the part of extension.mk that builds and installs what replaces pgvector.

# The extension vector, vecext under pgvector's name (docs/compatibility.md).
ALIAS_SCRIPTS = vector--0.8.6.sql vector--0.8.6--latest.sql vector--latest--0.8.6.sql

all: $(ALIAS_SCRIPTS)
vector--0.8.6.sql: sql/alias/head.sql $(filter-out sql/extension/00_head.sql,$(SQL_PARTS))
vector--0.8.6--latest.sql: sql/alias/upgrade_head.sql $(call upgrade_parts,$(UPGRADES))
vector--latest--0.8.6.sql: sql/alias/upgrade_head.sql
$(ALIAS_SCRIPTS):
	cat $^ >$@

.PHONY: install-alias uninstall-alias
install-alias: install $(ALIAS_SCRIPTS)
	sql/alias/install.sh install '$(DESTDIR)$(datadir)/extension'
uninstall-alias:
	sql/alias/install.sh uninstall '$(DESTDIR)$(datadir)/extension'
