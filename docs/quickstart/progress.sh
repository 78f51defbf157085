# progress.sh: shows how far long work is: a bar on a terminal, and elsewhere a line
# every ten seconds. Sourced by the scripts beside it.
#
#     bar DONE TOTAL TEXT      reports progress
#     bar_end                  clears the bar
#     compile LOG TARGET       runs `make TARGET` with its output in LOG, and shows the
#                              end of LOG if it fails

bar() {
	local share=$(($1 < $2 ? $1 * 100 / $2 : 99)) blocks
	if [ -t 1 ]; then
		printf -v blocks '%*s' $((share * 3 / 10)) ''
		printf '\r[%-30s] %2d %%  %-40s' "${blocks// /#}" "$share" "$3"
	elif ((SECONDS >= ${bar_due:=$((SECONDS + 2))})); then
		printf '%2d %%  %s\n' "$share" "$3"
		bar_due=$((SECONDS + 10))
	fi
}

bar_end() {
	bar_due=
	[ ! -t 1 ] || printf '\r%79s\r' ''
}

# percent_built LOG FILES: CMake prints percentages. PGXS does not, so its files are
# counted, as half of the extension's build; the core is the other half.
percent_built() {
	awk -F '[][%]' -v files="$2" '
		/\] Building CXX/ { percent = $2 }
		/ -c -o / { compiled++ }
		END { print int(files ? percent / 2 + 50 * compiled / files : percent) }' "$1"
}

compile() {
	local log=$1 target=$2 began=$SECONDS build status=0 files=0
	[ "$target" != all ] || files=$(make -s --no-print-directory -f extension.mk count-objects)
	mkdir -p "$(dirname "$log")"
	: >"$log"
	make --no-print-directory -j "${JOBS:-$(nproc)}" "$target" >>"$log" 2>&1 &
	build=$!
	while kill -0 "$build" 2>/dev/null; do
		bar "$(percent_built "$log" "$files")" 100 "compiling for $((SECONDS - began)) s"
		sleep 1
	done
	wait "$build" || status=$?
	bar_end
	[ $status = 0 ] || tail -n 40 "$log" >&2
	return $status
}
