import { ConfigurationTarget, extensions, type Uri, workspace } from "vscode";
import { servers } from "../../dev/servers/shared";
import type { ClusterObserverApi } from "../../src/api";
import { eventually } from "../support/eventually";

export const EXTENSION = "cluster-observer.cluster-observer";

/** What `activate()` returned: the very object. */
export async function api(): Promise<ClusterObserverApi> {
  const extension = extensions.getExtension<ClusterObserverApi>(EXTENSION);
  if (!extension) throw new Error(`${EXTENSION} is not installed in this host.`);
  return extension.activate();
}

/** The profile of the servers that the stage has started. */
export function localProfile(): Record<string, unknown> {
  const { redis, kafka, hdfs } = servers();
  return {
    name: "local",
    connections: [
      { system: "redis", url: `redis://localhost:${redis.port}` },
      { system: "kafka", brokers: kafka.brokers },
      { system: "hdfs", url: hdfs.url, user: "hadoop" },
    ],
  };
}

export async function setProfiles(profiles: unknown): Promise<void> {
  await workspace.getConfiguration("clusterObserver").update("profiles", profiles, ConfigurationTarget.Global);
}

/** Makes this the only profile, and waits until the extension has read it. */
export async function useProfile(profile: { readonly name: string; readonly [field: string]: unknown }): Promise<void> {
  await setProfiles([profile]);
  await eventually("the profile is read", async () => (await api()).profiles()[0]?.id === profile.name);
}

export async function textOf(uri: Uri): Promise<string> {
  return new TextDecoder().decode(await workspace.fs.readFile(uri));
}
