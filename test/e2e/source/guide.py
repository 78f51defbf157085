"""The guide, pasted block by block. It has its own source, and its node has the default settings."""

import re

from managed import Source
from models import vector_of, wrong_texts
from peers import REPO, Authority, wait_until
from session import Session
from tap import same

GUIDE = (REPO / "docs/server/search-replica.md").read_text()


def test_the_guide_runs_over_tls(cluster, service):
    port, tls, rows = cluster.free_port(), Authority(cluster.directory / "source-tls").settings, {}
    with Source(cluster) as source:
        source.offer_tls(tls["tls.cert"], tls["tls.key"])
        source.admin()("ALTER EXTENSION vector SET SCHEMA public")
        source.password_file.write_text("change me")
        tls["tls.ca_cert"].chmod(0o600)  # the server's user cannot read it
        url = source.url.replace("reader", "replica") + f"?sslmode=verify-full&sslrootcert={tls['tls.ca_cert']}"
        node = cluster.single(
            service.settings()
            | {"postgres.listen_host": "127.0.0.1", "postgres.listen_port": port, "postgres.password": "p"}
        )
        node.variables = dict(
            zip(re.findall(r"export (\w+)=", GUIDE), (url, str(source.password_file), "search"), strict=True)
        )
        for side, block in re.findall(r"```sql\n-- on the (\w+)\n(.*?)```", GUIDE, re.DOTALL):
            if side == "replica" and not node.is_running:
                node.start()
            sql = source.admin() if side == "source" else Session(node, port=port)
            for statement in (
                block.replace("search.example.org", "127.0.0.1").replace("5432", str(port)).split(";\n")[:-1]
            ):
                rows[statement.strip()] = sql(statement)
        by_meaning, by_words, _, status, similar = (found for text, found in rows.items() if text.startswith("SELECT"))
        same((len(by_meaning), by_words, status[0][:2], similar), (1, [(2,)], ("public.articles", "following"), [(2,)]))
        assert re.search(
            r"Remote SQL: .* WHERE .* ORDER BY .*<=>.* LIMIT", str(sql("EXPLAIN VERBOSE " + list(rows)[-1]))
        )

        sql(
            "ALTER TABLE articles ADD note text; UPDATE articles SET body = 'new' WHERE id = 2; DELETE FROM articles WHERE id = 1"
        )
        replica = Session(node, port=port)
        replica("CALL qdrant_admin.wait_for_source()")
        same(wrong_texts(replica, "articles"), [])
        points = wait_until(
            lambda: node.post("/collections/articles/points/query", {"query": vector_of("new"), "with_payload": True}),
            "the collection",
        )
        same([(point["id"], point["payload"]) for point in points["points"]], [(2, {"body": "new"})])
        node.stop()
