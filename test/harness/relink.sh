# shellcheck shell=bash
# relink.sh: a variant of the extension without another build. Source it after tap.sh, and call own_stage first.
#
#     relink ARGUMENT...    links the staged library again, with these sources and options before its own
#                           objects. A source thus replaces a member of the core.
relink() {
	local library
	library=$("$STAGE_BIN/pg_config" --pkglibdir)/vecext.so
	rm -f "$library" # a server may have it mapped
	# shellcheck disable=SC2016 # make's variables
	make -s -C "${repo:?}" -f extension.mk relink OUTPUT="$library" FIRST="$*" \
		--eval 'relink: ; $(LINK.shared) -MF /dev/null -Iinclude -o "$(OUTPUT)" $(FIRST) $(OBJS) $(SHLIB_LINK)'
}
