// sql_names.ts: quoting, and the names of a collection's view and columns. See docs/server/storage.md.
import { stringify } from "../data/json";

/** PostgreSQL cannot hold U+0000, so the server stores it escaped. */
const storedForm = (text: string) =>
	text.replaceAll("\ufdd1", "\ufdd1\ufdd1").replaceAll("\ufdd0", "\ufdd1\ufdd2").replaceAll("\0", "\ufdd0");
const quoted = (text: string) => `'${text.replaceAll("'", "''")}'`;

export const literal = (text: string) => quoted(storedForm(text));
export const jsonLiteral = (value: unknown) =>
	quoted(stringify(value, (scalar) => stringify(typeof scalar === "string" ? storedForm(scalar) : scalar)));
const identifier = (name: string) => `"${name.replaceAll('"', '""')}"`;

/** SipHash-2-4 with a key of zeros, as in include/vecext/sip_hash.h. */
function sipHash(octets: Uint8Array): bigint {
	let [a, b, c, d] = [0x736f6d6570736575n, 0x646f72616e646f6dn, 0x6c7967656e657261n, 0x7465646279746573n];
	const wrap = (word: bigint) => BigInt.asUintN(64, word);
	const turn = (word: bigint, bits: bigint) => wrap(word << bits) | (word >> (64n - bits));
	const rounds = (times: number) => {
		for (let round = 0; round < times; round++) {
			[a, c] = [wrap(a + b), wrap(c + d)];
			[a, b, d] = [turn(a, 32n), turn(b, 13n) ^ a, turn(d, 16n) ^ c];
			[a, c] = [wrap(a + d), wrap(c + b)];
			[b, c, d] = [turn(b, 17n) ^ c, turn(c, 32n), turn(d, 21n) ^ a];
		}
	};
	const padded = new Uint8Array((octets.length | 7) + 1);
	padded.set(octets);
	padded[padded.length - 1] = octets.length;
	for (let at = 0; at < padded.length; at += 8) {
		const word = new DataView(padded.buffer).getBigUint64(at, true);
		d ^= word;
		rounds(2);
		a ^= word;
	}
	c ^= 0xffn;
	rounds(4);
	return a ^ b ^ c ^ d;
}

/** As bounded_name() in cluster/postgres/sql_text.cpp. */
function bounded(name: string): string {
	const octets = new TextEncoder().encode(name);
	if (octets.length <= 63) return name;
	const start = new TextDecoder().decode(octets.slice(0, 52), { stream: true }); // holds back a split character
	return `${start}~${BigInt.asUintN(40, sipHash(octets)).toString(16).padStart(10, "0")}`;
}

export const viewOf = (collection: string) => `qdrant.${identifier(bounded(collection))}`;

/** `vectors` are the names of all vectors of the collection. */
export function columnOf(vector: string, vectors: string[]): string {
	const isTaken = ["id", "version", "payload"].includes(vector) || (vector === "vector" && vectors.includes(""));
	return identifier(isTaken ? `vector ${vector}` : bounded(vector || "vector"));
}
