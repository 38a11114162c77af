// node build.js FOLDER: writes the files that goaktd serves. The same sources give the same bytes.
import { cpSync, readFileSync, rmSync } from "node:fs";
import { build } from "esbuild";

const folder = process.argv[2];
const license = readFileSync("node_modules/preact/LICENSE", "utf8");

rmSync(folder, { recursive: true, force: true });
cpSync("static", folder, { recursive: true });
await build({
  entryPoints: ["src/main.tsx", "src/styles/main.css"],
  entryNames: "console",
  outdir: folder,
  bundle: true,
  minify: true,
  format: "esm",
  target: ["chrome116", "firefox124", "safari17.4"],
  footer: { js: `/*! Contains Preact.\n\n${license}*/` },
});
