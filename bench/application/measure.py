"""Measures searches as applications use them, for `bench/run application-SET`.

Prints the records of bench/report/records.h. All times are CPU times, so the machine need not be idle.
"""

import burst
import partitions
import permissions
from arguments import read_arguments
from comparison import Comparison
from server import Server

PARTS = (permissions, partitions, burst)


def chosen_rows(words: list[str]) -> list[str]:
    """A word is a row's name, or the part before its hyphen. No words choose all rows."""
    rows, chosen = [row for part in PARTS for row in part.ROWS], []
    for word in words:
        if not (named := [row for row in rows if word in (row, row.partition("-")[0])]):
            raise SystemExit(f'unknown row "{word}" in ONLY; the rows are: {" ".join(rows)}')
        chosen += named
    return chosen or rows


def main() -> None:
    base, queries, options = read_arguments(__doc__, {"graph": str, "pgvector": str, "only": str.split})
    chosen = chosen_rows(options.only)
    servers = [Server("vecext", options.metric)]
    if options.pgvector:
        servers.append(Server("pgvector", options.metric, options.pgvector))
    for part in PARTS:
        if rows := [row for row in part.ROWS if row in chosen]:
            part.measure(Comparison(base, queries, servers, options.graph, options.rounds), rows)


if __name__ == "__main__":
    main()
