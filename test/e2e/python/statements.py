# statements.py: looks into a sidecar's PostgreSQL. psql's variables must be set for it.
import re
import subprocess


def psql(statement):
    return subprocess.check_output(["psql", "-XqAt", "-c", statement], text=True).strip()


def plan_of_last_search():
    searches = "SELECT query FROM pg_stat_activity WHERE query LIKE 'SELECT t.id, t.version%'"
    statement = psql(f"{searches} ORDER BY query_start DESC LIMIT 1")
    arguments = ", ".join("NULL" for _ in set(re.findall(r"\$\d+", statement)))
    return psql(f"SET plan_cache_mode = force_generic_plan; PREPARE s AS {statement}; EXPLAIN EXECUTE s ({arguments})")
