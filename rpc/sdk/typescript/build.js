// Builds the package: ES modules in `dist`, and CommonJS in `dist/cjs` for tools that cannot load those, such as Jest.
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";

const at = (path) => new URL(path, import.meta.url);
const compile = (...options) => {
  const compiler = createRequire(import.meta.url).resolve("typescript/bin/tsc");
  execFileSync(process.execPath, [compiler, ...options], { cwd: at("."), stdio: "inherit" });
};

mkdirSync(at("dist/cjs"), { recursive: true });
// WebAssembly is embedded in JavaScript, so that no bundler or web server needs to know about a separate file.
const modules = { "wasm.js": "../python/src/quorate/core.wasm", "verifier-wasm.js": "../../explorer/assets/verifier.wasm" };
for (const [name, source] of Object.entries(modules)) {
  const base64 = readFileSync(at(source)).toString("base64");
  writeFileSync(at(`dist/${name}`), `export default "${base64}";\n`);
  writeFileSync(at(`dist/cjs/${name}`), `module.exports = "${base64}";\n`);
}
writeFileSync(at("dist/cjs/package.json"), '{ "type": "commonjs" }\n');
copyFileSync(at("../../../LICENSE"), at("dist/LICENSE"));
compile();
compile("--noCheck", "--module", "commonjs", "--moduleResolution", "bundler", "--verbatimModuleSyntax", "false", "--outDir", "dist/cjs");
