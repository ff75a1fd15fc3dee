// The rows below a connection that are about its servers. They are no keys, so the tree of keys does not know them.
import { type Address, child } from "../../../core/address";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf } from "../../../core/coverage";
import { type Text, text } from "../../../core/text";
import { channelsNode } from "../channels/rows";

export type ReportId = "info" | "clients" | "slowlog";

interface ReportRow {
  readonly id: ReportId;
  readonly label: string;
  readonly title: Text;
  readonly icon: string;
}

const ROWS: readonly ReportRow[] = [
  { id: "info", label: "Info", title: text("Info"), icon: "info" },
  { id: "clients", label: "Clients", title: text("Clients"), icon: "plug" },
  { id: "slowlog", label: "Slow Log", title: text("Slow Log"), icon: "watch" },
];

export const reportAt = ({ path }: Address): ReportRow | undefined =>
  path.length === 1 ? ROWS.find(({ id }) => id === path[0]) : undefined;

export const reportNode = (root: Address, { id, ...look }: ReportRow): Node => ({
  address: child(root, id),
  kind: "redis.report",
  ...look,
  expandable: false,
  readable: true,
  opens: "serverTab",
});

/** One page of a connection's rows: its databases, the channels, then the reports. The cursor of these is their first id. */
export async function withReports(
  root: Address,
  { cursor, limit, shownIn }: PageRequest,
  databases: () => Promise<Page>,
): Promise<Page> {
  // The editor has the reports as tabs of the server's page.
  const rows = [channelsNode(root), ...(shownIn === "sidebar" ? [] : ROWS).map((row) => reportNode(root, row))];
  const first = rows.findIndex(({ address }) => address.path[0] === cursor);
  const page: Page = first < 0 ? await databases() : { nodes: [], coverage: coverageOf(0) };
  if (page.next !== undefined) return { ...page, left: (page.left ?? 0) + rows.length };
  const rest = rows.slice(Math.max(0, first));
  const nodes = [...page.nodes, ...rest.splice(0, Math.max(1, limit) - page.nodes.length)];
  return {
    nodes,
    ...(rest[0] ? { next: rest[0].address.path[0], left: rest.length } : {}),
    coverage: { ...page.coverage, read: nodes.length },
  };
}
