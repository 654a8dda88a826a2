/** The entry point for Node.js, which adds files, external signers and HTTP with TLS settings and proxies to the portable SDK. */
import { nodeFiles } from "./node/files.js";
import { post } from "./node/http.js";
import { nodeKeys } from "./node/keys.js";
import { platform } from "./platform.js";

Object.assign(platform, { post, environment: process.env, files: nodeFiles, keys: nodeKeys });

export * from "./index.js";
