import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { checkProfiles } from "../../src/connections/profile-check";
import { type SessionHost, SessionPool } from "../../src/connections/session-pool";
import { HISTORY_FOLDER } from "../../src/connections/stored";
import { systems } from "../../src/systems/index";
import { buildSavedProfile } from "./saved-data";

/** The files of lag and lock history that a release has written for the data of `past-data.ts`. */
export function readHistoryFiles(release: string): readonly { readonly name: string; readonly content: string }[] {
  const folder = join(__dirname, "releases", release, HISTORY_FOLDER);
  return readdirSync(folder).map((name) => ({ name, content: readFileSync(join(folder, name), "utf8") }));
}

/** A pool that knows the servers of the recorded profile, and never connects to them. */
export function createIdlePool(ports: Readonly<Record<string, number>>): Pick<SessionPool, "identifyServers"> {
  const [profile] = checkProfiles([{ origin: "user", value: [buildSavedProfile(ports)] }], systems, {}).profiles;
  const pool = new SessionPool(systems, {} as SessionHost);
  pool.configure(profile?.connections ?? assert.fail());
  return pool;
}
