// axes.ts: the two principal axes of some vectors, by power iteration.

const ROUNDS = 12;

function dot(a: number[], b: number[]): number {
	let total = 0;
	for (let i = 0; i < a.length; i++) total += (a[i] ?? 0) * (b[i] ?? 0);
	return total;
}

function addScaled(to: number[], factor: number, row: number[]) {
	for (let i = 0; i < to.length; i++) to[i] = (to[i] ?? 0) + factor * (row[i] ?? 0);
}

function strongestAxis(rows: number[][], size: number): number[] {
	let axis = Array.from({ length: size }, (_, i) => Math.sin(i + 1));
	for (let round = 0; round < ROUNDS; round++) {
		const next = new Array<number>(size).fill(0);
		for (const row of rows) addScaled(next, dot(row, axis), row);
		const length = Math.sqrt(dot(next, next)) || 1;
		axis = next.map((value) => value / length);
	}
	return axis;
}

export function meanOf(rows: number[][]): number[] {
	const mean = new Array<number>(rows[0]?.length ?? 0).fill(0);
	for (const row of rows) addScaled(mean, 1 / rows.length, row);
	return mean;
}

/** Each vector's [x, y]. */
export function principalPlaces(vectors: number[][]): number[][] {
	const mean = meanOf(vectors),
		rows = vectors.map((vector) => vector.map((value, i) => value - (mean[i] ?? 0)));
	const first = strongestAxis(rows, mean.length);
	const xs = rows.map((row) => {
		const x = dot(row, first);
		addScaled(row, -x, first);
		return x;
	});
	const second = strongestAxis(rows, mean.length);
	return rows.map((row, place) => [xs[place] ?? 0, dot(row, second)]);
}
