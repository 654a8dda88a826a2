/** The entry point `quorate/reader` for Node.js, whose `fetch` sends even loopback to the proxy if `NODE_USE_ENV_PROXY` is set. */
import { post } from "./node/http.js";
import { isLoopback, platform } from "./platform.js";

const postElsewhere = platform.post;
platform.post = (call) => (isLoopback(new URL(call.url)) ? post(call) : postElsewhere(call));

export * from "./reader.js";
