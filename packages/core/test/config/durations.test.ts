import { readFileSync } from "node:fs";
import { type BackendSource, createLocks } from "@dlock/core";
import { durationOption, parseDuration } from "@dlock/core/adapter";
import { Ajv } from "ajv";
import { expect, onTestFinished, test, vi } from "vitest";

const schema = JSON.parse(readFileSync(new URL("../../config.schema.json", import.meta.url), "utf8")) as object;
const isValid = new Ajv().compile(schema);
const withTtl = (ttl: string) => ({ backends: { main: "memory:" }, defaults: { ttl } });
const quorum = ["memory:a", "memory:b", "memory:c"];

test.each([
  ["30 s", 30_000],
  ["30S", 30_000],
  ["30sec", 30_000],
  [" 30s\t", 30_000],
  ["500MS", 500],
  [".5s", 500],
  ["2min", 120_000],
  ["2 Minutes", 120_000],
  ["1h30m", 5_400_000],
  ["1H30M", 5_400_000],
  ["1 day 2 hours", 93_600_000],
  ["PT30S", 30_000],
  ["PT1M", 60_000],
  ["P1DT0.5H", 88_200_000],
])("%j is %i ms, and both a configuration and its schema accept it", async (text, ms) => {
  expect(parseDuration(text)).toBe(ms);
  const config = { quorum, memberTimeout: text, defaults: { ttl: text } };
  expect(isValid(config)).toBe(true);
  await (await createLocks(config)).close();
});

test.each([
  "1M",
  "1 M",
  "1M30S",
  "P1M",
  "P1Y",
  "P",
  "PT",
  "P1DT",
  "1h30",
  "1s1s",
  "30m1h",
  "1,5s",
  "1:30",
  "-1s",
  "s",
  "",
])("%j is refused by an error that shows it", async (text) => {
  expect(parseDuration(text)).toBeUndefined();
  await expect(createLocks(withTtl(text))).rejects.toThrow(`defaults.ttl: "${text}" is not accepted`);
});

test("a variable needs a unit, and its error shows its name, because its value may be a secret", async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("LOCK_TTL", "31000");
  await expect(createLocks(withTtl("${LOCK_TTL}"))).rejects.toThrow(/"\$\{LOCK_TTL\}".*the unit is missing$/);
});

test("a number in a URL means milliseconds, and the entry's value wins", () => {
  expect(durationOption("timeout", { timeout: "30" }, {})).toBe(30);
  expect(durationOption("timeout", { timeout: "30s" }, {})).toBe(30_000);
  expect(durationOption("timeout", { timeout: "soon" }, { timeout: "2s" })).toBe(2_000);
});

test.each<BackendSource>([
  "zookeeper://127.0.0.1:1/locks?sessionTimeout=30 s&tickTime=PT2S%20",
  { url: "zookeeper://127.0.0.1:1/locks?sessionTimeout=30000", sessionTimeout: " 30s " },
  "redis://127.0.0.1:1?replicaTimeout=1+second",
  { url: "redis://127.0.0.1:1", replicaTimeout: "2s" },
  "redis+quorum://127.0.0.1:1,127.0.0.1:2,127.0.0.1:3?memberTimeout=0.5s",
  "postgres://127.0.0.1:1/app?connect_timeout=10s",
])("%j is accepted without a warning", async (where) => {
  const warning = vi.fn();
  await (await createLocks(where, { on: { warning } })).close();
  expect(warning).not.toHaveBeenCalled();
});

test.each<[BackendSource, string]>([
  ["zookeeper://127.0.0.1:1/locks?sessionTimeout=1M", 'sessionTimeout: "1M" is not accepted'],
  [{ url: "zookeeper://127.0.0.1:1/locks", tickTime: "2000" }, "the unit is missing"],
  ["redis://127.0.0.1:1?replicaTimeout=3s", 'replicaTimeout: "3s" is not accepted'],
  ["redis://127.0.0.1:1?replicas=two", 'replicas: "two" is not accepted'],
])("%j is refused: %s", async (where, message) => {
  await expect(createLocks(where)).rejects.toThrow(message);
});

test.each(["ttl", "waitTimeout", "maxHold"])("in code, the error for text as the %s gives the number", async (name) => {
  await using locks = await createLocks("memory:");
  await expect(locks.acquire("k", { [name]: "2min" })).rejects.toThrow("a number, not a string: write 120000");
});
