"""The application of applications.py in asyncpg."""

import asyncio
import json

import asyncpg
from pgvector.asyncpg import register_vector

NUMBER = "(payload ->> 'n')::int"
SET_N = "UPDATE shop_docs SET payload = payload || jsonb_build_object('n', $2::int) WHERE id = $1"


def doc(i, n):
    return i, json.dumps({"city": "odd" if i % 2 else "even", "n": n}), [i, 0, 0]


async def main():
    results, sql = {}, await asyncpg.connect()
    await register_vector(sql)

    async def column(statement, *values):
        return [row[0] for row in await sql.fetch(statement, *values)]

    async with sql.transaction():
        await sql.copy_records_to_table(
            "shop_docs", columns=["id", "payload", "vector"], records=[doc(i, i) for i in range(1, 7)]
        )
        await sql.executemany("INSERT INTO shop_orders VALUES ($1, $2)", [(1, 2), (2, 5)])
        results["flushed"] = await sql.fetchval("SELECT count(*) FROM shop_docs")

    async with sql.transaction():
        await sql.executemany(SET_N, [(1, 10), (2, 20), (6, 60)])
        await sql.execute("DELETE FROM shop_docs WHERE id = ANY ($1)", [3])
        savepoint = sql.transaction()
        await savepoint.start()
        await sql.execute(SET_N, 4, 99)
        await savepoint.rollback()
        await sql.execute(
            SET_N, 5, await sql.fetchval(f"SELECT {NUMBER} FROM shop_docs WHERE id = $1 FOR UPDATE", 5) + 100
        )
        insert = "INSERT INTO shop_docs (id, payload, vector) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING"
        await sql.executemany(insert, [doc(1, 0), doc(7, 70)])
        results["changed"] = await column(
            f"SELECT id FROM shop_docs WHERE {NUMBER} > $1 ORDER BY {NUMBER} DESC LIMIT $2", 9, 10
        )

    results["ordered"] = await column(
        f"SELECT {NUMBER} FROM shop_orders o JOIN shop_docs d ON d.id = doc_id ORDER BY o.id"
    )
    groups = await sql.fetch(f"SELECT payload ->> 'city', count(*), sum({NUMBER}) FROM shop_docs GROUP BY 1 ORDER BY 1")
    results["cities"] = [list(row) for row in groups]
    nearest = "SELECT id FROM shop_docs WHERE payload ->> 'city' = $1 ORDER BY vector <-> $2 LIMIT 2"
    results["nearest"] = await column(nearest, "even", [5.2, 0, 0])
    results["page"] = await column("SELECT id FROM shop_docs WHERE id < $1 ORDER BY id DESC LIMIT 2", 6)
    results["last"] = await sql.fetchval("SELECT max(id) FROM shop_docs")
    print(json.dumps(results))


asyncio.run(main())
