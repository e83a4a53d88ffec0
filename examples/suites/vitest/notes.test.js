import { randomUUID } from "node:crypto";
import request from "supertest";
import { expect, test } from "vitest";
import { createApp } from "./app.js";

const api = request(process.env.API_URL ?? await createApp());

test("a note is stored", async () => {
  const text = randomUUID();
  await api.post("/notes").type("text").send(text).expect(200);
  expect((await api.get("/notes")).body).toContain(text);
});
