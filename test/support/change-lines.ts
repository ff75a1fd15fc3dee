import type { ApiChanges, ClusterObserverApi } from "../../src/api";
import { openObserver } from "../../src/standalone";

/** Uses the public API with one profile, `p`, which has this connection. */
export async function withApi<T>(connection: object, use: (api: ClusterObserverApi<string>) => Promise<T>): Promise<T> {
  const observer = openObserver({ profiles: [{ name: "p", connections: [connection] }], timeoutMs: 120_000 });
  try {
    return await use(observer.api);
  } finally {
    await observer.close();
  }
}

/** The changes as sorted lines: `changed a/b: Replaced`. Addresses are relative to `base`. */
export const listChanges = ({ changes }: ApiChanges<string>, base: string): string[] =>
  changes.map(({ kind, uri, note }) => `${kind} ${uri.replace(base, "")}${note ? `: ${note}` : ""}`).sort();

/** The findings as sorted lines: `unconsumed billing`. */
export const listFindings = ({ findings }: ApiChanges<string>): string[] =>
  findings.map(({ rule, subject }) => `${rule} ${subject}`).sort();

/** What the run consumed, as sorted sentences. */
export const listConsumed = ({ consumed }: ApiChanges<string>): string[] => consumed.map(({ text }) => text).sort();
