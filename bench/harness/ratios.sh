# shellcheck shell=bash
# ratios.sh: derives records from those that the scenario has printed so far.

ratio() { # MEASURE ABOVE BELOW
	awk -F'\t' -v OFS='\t' -v measure="$1" -v above="$2" -v below="$3" '
		{ found[$2] = $3 }
		END { print "vecext", measure, found[above] / found[below], "" }' "$RECORDS"
}

# Prints the mean ratio, over all ef_search, of one value under two labels.
ratio_at_each_ef() { # SYSTEM MEASURE LABEL-ABOVE LABEL-BELOW VALUE
	awk -F'\t' -v system_name="$1" -v measure="$2" -v above="$3" -v below="$4" -v value="$5" '
		$1 == system_name { found[$2] = $3 }
		END {
			for (name in found) {
				counterpart = above substr(name, length(below) + 1)
				if (index(name, below "ef ") == 1 && name ~ (": " value "$") && counterpart in found) {
					sum += log(found[counterpart] / found[name])
					count++
				}
			}
			if (count)
				printf "%s\t%s\t%.3f\t\n", system_name, measure, exp(sum / count)
		}' "$RECORDS"
}
