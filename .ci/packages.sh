#!/bin/sh
# packages.sh: prints the names that this system has for the packages of some lists, one a line.
#
# usage: packages.sh LIST...     files beside this one
#
# A line of a list is a comment, another list, or a package. A|B is the first of these that the
# system has or offers. @PG@ is the major version of PostgreSQL: that of PG_CONFIG or pg_config, or
# else the distribution's. A PostgreSQL that does not come from packages needs none of them.
# Names may be unresolved until `apt-get update` has run.
set -eu
here=$(dirname "$0")

postgresql_version() {
	# PG_CONFIG may name a version that is not installed yet.
	programs=$("${PG_CONFIG:-pg_config}" --bindir 2>/dev/null) || programs=${PG_CONFIG:-}
	case $programs in
	/usr/lib/postgresql/*) echo "$programs" | cut -d / -f 5 ;;
	*)
		[ -x "$programs/postgres" ] ||
			LC_ALL=C apt-cache depends postgresql 2>/dev/null | sed -n 's/.*Depends: postgresql-\([0-9]*\)$/\1/p' | grep . ||
			echo @PG@
		;;
	esac
}

is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }
is_offered() { LC_ALL=C apt-cache policy "$1" 2>/dev/null | grep -q 'Candidate: [0-9]'; }

# Installing the first name could remove a second one of another kind, as with libcurl. A second name
# without a version is only a fallback.
choose() {
	first=${1%|*} second=${1#*|}
	if is_installed "$first"; then
		echo "$first"
	elif [ "$(echo "$first" | sed 's/-[0-9][0-9]*//')" != "$second" ] && is_installed "$second"; then
		echo "$second"
	elif is_offered "$first"; then
		echo "$first"
	else
		echo "$second"
	fi
}

print_list() {
	while read -r line; do
		case $line in
		'' | '#'*) ;;
		*.txt) print_list "$line" ;;
		*'|'*) choose "$line" ;;
		*@PG@*) [ -z "$pg" ] || echo "${line%@PG@*}$pg${line#*@PG@}" ;;
		*) echo "$line" ;;
		esac
	done <"$here/$1"
}

pg=$(postgresql_version)
case $pg in
[0-9].* | 1[0-4])
	echo "vecext needs PostgreSQL 15 or later, not $pg. Add a source of newer packages, and set" >&2
	echo "PG_CONFIG=/usr/lib/postgresql/VERSION/bin/pg_config." >&2
	exit 1
	;;
esac
for list; do
	print_list "$list"
done
