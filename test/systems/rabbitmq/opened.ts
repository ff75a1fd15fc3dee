import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { type Address, child, root } from "../../../src/core/address";
import type { Node, Session } from "../../../src/core/contract/system";
import { rabbitmq } from "../../../src/systems/rabbitmq/system";
import { NEVER, openSystem, type SessionOptions, say } from "../../support/session";

export const TOP = root("p", "rabbitmq");

export const queueAt = (name: string, vhost = "/"): Address => child(TOP, vhost, "queues", name);

export const opened = ({ port }: Pick<OwnNeighbour, "port">, options: SessionOptions = {}): Promise<Session> =>
  openSystem(rabbitmq, "rabbitmq", { url: `http://127.0.0.1:${port}` }, options);

/** `mail: 3 ready · no consumers` */
export const rowText = ({ label, detail = [], moreDetail = [] }: Node): string =>
  `${label}: ${[...detail, ...moreDetail].map(say).join(" · ")}`;

/** All rows below an address, in pages of this size. */
export async function allRows(session: Session, parent: Address, limit = 500, filter?: string) {
  const nodes: Node[] = [];
  for (let cursor: string | undefined; ;) {
    const page = await session.children(parent, { limit, cursor, filter }, NEVER);
    nodes.push(...page.nodes);
    cursor = page.next;
    if (cursor === undefined) return nodes;
  }
}

export const document = async (session: Session, address: Address): Promise<string> =>
  Buffer.from((await session.read(address, { offset: 0, length: 1_000_000 }, NEVER)).bytes).toString();
