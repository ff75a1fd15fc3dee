import type { Address } from "../../../../../src/core/address";
import { english } from "../../../../../src/core/text";
import type { Measurement } from "../../../../../src/features/disk-usage/measurement";
import type { ObserverHost } from "../../../../../src/observer/host";
import { createObserver, type Observer } from "../../../../../src/observer/observer";
import type { RowView } from "../../../../../src/vscode/panels/frame/kind";
import type { DirectorySnapshot } from "../../../../../src/vscode/panels/pages/directory/reading";
import type { Choices } from "../../../../../src/webview/panel/protocol/messages";
import { testHost } from "../../../../observer/test-host";

/** An observer with the profile "p", which has one HDFS connection. */
export function observeHdfs(connection: object, profile: object = {}): Observer {
  const value = [{ name: "p", ...profile, connections: [{ system: "hdfs", ...connection }] }];
  const sources: ObserverHost["sources"] = (setting) => (setting === "profiles" ? [{ origin: "user", value }] : []);
  return createObserver(testHost({ sources }));
}

export const createView = (connection: Address, choices: Partial<Choices> = {}): RowView => ({
  reader: english(),
  connection,
  choices: { filter: "", facets: {}, intervalMs: 0, paused: false, utc: false, ...choices },
});

export const toSnapshot = (measurement: Measurement): DirectorySnapshot => ({
  measurement,
  takenAt: 0,
  readsData: false,
  reading: { measure() {}, listOpenFiles() {} },
});
