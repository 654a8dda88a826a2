import { db } from "ponder:api";
import { transfer } from "ponder:schema";
import { Hono } from "hono";

export default new Hono().get("/count", async (context) => context.json(await db.$count(transfer)));
