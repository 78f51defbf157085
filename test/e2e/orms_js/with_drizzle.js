// with_drizzle.js: the application of orms/applications.py in Drizzle.
import { count, desc, eq, gt, inArray, l2Distance, lt, max, relations, sql, sum, TransactionRollbackError } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import { bigint, jsonb, pgTable, vector } from "drizzle-orm/pg-core";

const docs = pgTable("shop_docs", {
	id: bigint({ mode: "number" }).primaryKey(),
	payload: jsonb(),
	vector: vector({ dimensions: 3 }),
});
const orders = pgTable("shop_orders", {
	id: bigint({ mode: "number" }).primaryKey(),
	docId: bigint("doc_id", { mode: "number" }),
});
const ordered = relations(orders, ({ one }) => ({ doc: one(docs, { fields: [orders.docId], references: [docs.id] }) }));
const db = drizzle({ connection: {}, schema: { docs, orders, ordered } });

const city = sql`${docs.payload} ->> 'city'`;
const number = sql`(${docs.payload} ->> 'n')::int`;
const doc = (id, n) => ({ id, payload: { city: id % 2 ? "odd" : "even", n }, vector: [id, 0, 0] });
const setN = (tx, id, n) => tx.update(docs).set({ payload: doc(id, n).payload }).where(eq(docs.id, id));
const ids = (rows) => rows.map((row) => row.id);
const results = {};

await db.transaction(async (tx) => {
	await tx.insert(docs).values([1, 2, 3, 4, 5, 6].map((id) => doc(id, id)));
	await tx.insert(orders).values([
		{ id: 1, docId: 2 },
		{ id: 2, docId: 5 },
	]);
	results.flushed = await tx.$count(docs);
});

await db.transaction(async (tx) => {
	for (const id of [1, 2, 6]) await setN(tx, id, 10 * id);
	await tx.delete(docs).where(inArray(docs.id, [3]));
	try {
		await tx.transaction(async (savepoint) => {
			await setN(savepoint, 4, 99);
			savepoint.rollback();
		});
	} catch (error) {
		if (!(error instanceof TransactionRollbackError)) throw error;
	}
	const [locked] = await tx.select().from(docs).where(eq(docs.id, 5)).for("update");
	await setN(tx, 5, locked.payload.n + 100);
	await tx.insert(docs).values([doc(1, 0), doc(7, 70)]).onConflictDoNothing();
	results.changed = ids(await tx.select().from(docs).where(gt(number, 9)).orderBy(desc(number)).limit(10));
});

const withDocs = await db.query.orders.findMany({ with: { doc: true }, orderBy: orders.id });
results.ordered = withDocs.map((order) => order.doc.payload.n);
const totals = { city, count: count(), total: sum(number).mapWith(Number) };
results.cities = (await db.select(totals).from(docs).groupBy(city).orderBy(city)).map(Object.values);
const distance = l2Distance(docs.vector, [5.2, 0, 0]);
results.nearest = ids(await db.select().from(docs).where(eq(city, "even")).orderBy(distance).limit(2));
results.page = ids(await db.select().from(docs).where(lt(docs.id, 6)).orderBy(desc(docs.id)).limit(2));
[{ last: results.last }] = await db.select({ last: max(docs.id) }).from(docs);
console.log(JSON.stringify(results));
await db.$client.end();
