# shellcheck shell=bash
# data.sh: the sets of vectors. Their files are made once and kept in DATA.

# Chooses the set that the other functions work on. N overrides its size.
use_set() { # SET [ROWS]
	SET=$1 METRIC=cosine ROWS=200000
	case $SET in
	c128) METRIC=l2 ROWS=1000000 ;;
	text384) ROWS=50000 ;;
	pooled768) ROWS=100000 ;;
	esac
	ROWS=${N:-${2:-$ROWS}}
	BASE=$(file_of "$ROWS" base.fbin)
	QUERY_FILE=$(file_of "$QUERIES" queries.fbin)
	TRUTH=$(file_of "$ROWS" "q$QUERIES.gt")
}

file_of() { echo "$DATA/$SET-$1-s$SEED-$2"; } # ROWS NAME

make_data() {
	make_vectors
	make_truth --base "$BASE"
}

make_vectors() {
	if [ -e "$BASE" ] && [ -e "$QUERY_FILE" ]; then
		return
	elif [ "$SET" = text384 ]; then
		embed texts.py
	elif [ "$SET" = pooled768 ]; then
		embed pooled.py
	else
		[ "$ROWS" -le 1000000 ] || generate_in_pieces
		generate "$BASE" base 0 "$ROWS"
		generate "$QUERY_FILE" queries 0 "$QUERIES"
	fi
}

# The generator holds its rows in memory.
generate_in_pieces() {
	local first
	for ((first = 0; first < ROWS; first += 1000000)); do
		generate "$BASE.piece" base "$first" "$((ROWS - first < 1000000 ? ROWS - first : 1000000))"
		tail -c +"$((first > 0 ? 9 : 1))" "$BASE.piece"
		rm "$BASE.piece"
	done >"$BASE.partial"
	perl -e 'print pack("V", shift)' "$ROWS" | dd of="$BASE.partial" conv=notrunc status=none
	mv "$BASE.partial" "$BASE"
}

embed() { # SCRIPT
	python "bench/dense/$1" --base "$BASE" --queries "$QUERY_FILE" --rows "$ROWS" --query-rows "$QUERIES" --seed "$SEED" >&2
}

make_truth() { # --base FILE...
	[ -e "$TRUTH" ] || program data truth "$@" --queries "$QUERY_FILE" --metric "$METRIC" --output "$TRUTH"
}

# Prints the name of a file with the rows that follow the set's.
more_rows() { # COUNT
	generate "$(file_of "$1" "from$ROWS.fbin")" base "$ROWS" "$1"
	file_of "$1" "from$ROWS.fbin"
}

generate() { # FILE STREAM FIRST COUNT
	[ -e "$1" ] || program data generate --set "$SET" --stream "$2" --first "$3" --rows "$4" --seed "$SEED" --output "$1"
}
