import { isFailure } from "../../../../core/failure";
import type { Origin } from "../../../kit/web-address";
import { integer } from "../../client/path";
import type { JournalContact, JournalNode, Settings } from "../readings";
import type { Servlets } from "./servlets";

/** The NameNode only notices a dead JournalNode when it writes, so their RPC ports are tried from here. */
export class JournalContacts {
  private hasAnyResponded = false;
  /**
   * For those that do not respond, what they had written one sample after they stopped responding. The report of the
   * first sample is older than the attempt, and may lack the last writes.
   */
  private silent = new Map<string, bigint | undefined>();

  /** @param responding the ids of those that have responded */
  update(nodes: readonly JournalNode[], responding: ReadonlySet<string>): ReadonlyMap<string, JournalContact> {
    this.hasAnyResponded ||= responding.size > 0;
    const silent = new Map<string, bigint | undefined>();
    const judgeContact = ({ id, writes }: JournalNode): JournalContact => {
      if (responding.has(id)) return "responds";
      const since = this.silent.has(id) ? (this.silent.get(id) ?? writes?.txId) : undefined;
      silent.set(id, since);
      const hasWrittenSince = since !== undefined && writes?.lag === 0n && writes.txId > since;
      return this.hasAnyResponded && !hasWrittenSince ? "lost" : "hidden";
    };
    const contacts = new Map(nodes.map((node) => [node.id, judgeContact(node)]));
    this.silent = silent;
    return contacts;
  }
}

export async function findResponding(
  servlets: Servlets,
  nodes: readonly JournalNode[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const ids = nodes.map(async ({ id, address }) => ((await servlets.isRpcServer(address, signal)) ? [id] : []));
  return new Set((await Promise.all(ids)).flat());
}

/** Only JournalNodes know the epoch. They do not announce their web port, so the NameNode's setting is used. */
export async function readEpoch(
  servlets: Servlets,
  nodes: readonly JournalNode[],
  { name, webPort: port }: NonNullable<Settings["journal"]>,
  protocol: Origin["protocol"],
  signal: AbortSignal,
): Promise<bigint | undefined> {
  const read = async (host: string) => {
    const origin = { protocol, host, port };
    const bean = await servlets.probe(origin, signal, (inner) =>
      servlets.beans({ kind: "announced", origin }, "JournalNode", `Journal-${name}::LastWriterEpoch`, inner),
    );
    return (isFailure(bean) ? undefined : integer(bean.LastWriterEpoch)) ?? 0n;
  };
  const epochs = await Promise.all([...new Set(nodes.map(({ address }) => address.host))].map(read));
  return epochs.sort((one, other) => Number(other - one))[0] || undefined;
}
