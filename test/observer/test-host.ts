import type { ObserverHost } from "../../src/observer/host";

/** A host without profiles, secrets or prompts, apart from what `overrides` adds. */
export const testHost = (overrides: Partial<ObserverHost> = {}): ObserverHost => ({
  sources: () => [],
  environment: {},
  timeout: () => 60_000,
  setting: (_system, _name, fallback) => fallback,
  log: () => {},
  ...overrides,
});
