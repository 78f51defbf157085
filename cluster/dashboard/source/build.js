// build.js: writes the built files into $DASHBOARD_OUT, or ../built. They are not minified, so that a change can be read.
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

const out = process.env.DASHBOARD_OUT || "../built";
const { metafile } = await build({
	entryPoints: [
		{ in: "main.tsx", out: "dashboard" },
		{ in: "style/all.css", out: "dashboard" },
		{ in: "pages/map/worker.ts", out: "map" },
	],
	outdir: out,
	bundle: true,
	target: "es2022",
	legalComments: "none",
	metafile: true,
	logLevel: "warning",
});
for (const file of ["index.html", "icon.svg"]) copyFileSync(file, `${out}/${file}`);

const folders = Object.keys(metafile.inputs).flatMap(
	(file) => file.match(/^.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? [],
);
const notices = new Set(folders.map(notice));
writeFileSync(
	`${out}/LICENSES`,
	["The dashboard of vecext includes these libraries.", ...[...notices].sort()].join("\n\n\n").concat("\n"),
);

function notice(folder) {
	const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
	const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
	if (!file) throw new Error(`${name} has no licence file`);
	return `== ${name} ${version} ==\n\n${readFileSync(`${folder}/${file}`, "utf8").replaceAll("\r", "").trim()}`;
}
