// Puts the WebAssembly core into a JavaScript module, so that no bundler or web server needs to know about a separate file.
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";

const at = (path) => new URL(path, import.meta.url);
mkdirSync(at("dist"), { recursive: true });
writeFileSync(at("dist/wasm.js"), `export default "${readFileSync(at("../python/src/quorate/core.wasm")).toString("base64")}";\n`);
copyFileSync(at("../../../LICENSE"), at("dist/LICENSE"));
