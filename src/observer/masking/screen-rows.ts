// What agents get of rows and facts. Only what is known to have no stored value passes.
import { type Address, shownPath } from "../../core/address";
import type { Fact } from "../../core/contract/fact";
import { listDetails, type Node, type Page, type PageRequest } from "../../core/contract/system";
import { type Text, text } from "../../core/text";
import { WITHHELD } from "../../features/masking/mask";
import type { Observer } from "../observer";
import { listVisible } from "./list-visible";
import { refuse, type Screen } from "./screen";
import { listStrings, withoutQuotes, withoutStrings } from "./screen-texts";

/** A part or pattern of a name. A system with queries may take anything else for one. */
const NAME_FILTER = /^(?:[\p{L}\p{N}_.*?@/#+ -]|:(?! ))*$/u;

export async function listScreened(
  observer: Observer,
  screen: Screen,
  address: Address,
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page> {
  const disclosure = observer.disclosure(address);
  if ((!disclosure || disclosure.hasQueryFilter) && !NAME_FILTER.test(request.filter ?? ""))
    throw refuse(
      text("A filter can only be a part of a name, or a pattern with * and ?."),
      text("To filter by contents, search with an expression."),
    );
  const cursor = screen.unsealCursor(address, request.cursor);
  const { nodes, next, coverage } = await listVisible(observer, screen, address, { ...request, cursor }, signal);
  await screen.prepare(
    nodes.map((node) => node.address),
    signal,
  );
  return {
    nodes: nodes.map((node) => screenNode(screen, node)),
    next: screen.sealCursor(address, next),
    coverage: screen.screenCoverage(coverage),
  };
}

/** A preview is cut and formatted for people, so it can no longer be masked. */
function screenNode(screen: Screen, { moreDetail, ...node }: Node): Node {
  const { address, kind } = node;
  const detail = listDetails({ ...node, moreDetail });
  // A label may be cut, or lack the level that marks its secret.
  const hidden = screen.isHidden(address) ? address : screen.hide(address);
  const label = hidden === address ? node.label : shownPath(hidden.path.filter(Boolean).slice(-1));
  if (screen.isPlain(address, kind)) return { ...node, label, detail: detail.map(withoutQuotes) };
  return {
    ...node,
    label: screen.isHidden(address) ? WITHHELD : shownPath(hidden.path.slice(-1)),
    detail: detail.filter((part) => listStrings(part).length === 0),
  };
}

/** The labels of the facts that are names or metadata in every system. */
const PLAIN_FACTS: ReadonlySet<string> = new Set([
  ...["Server", "Version", "Mode", "Role", "Cluster", "Address", "Host", "Rack", "Data centre", "State", "Type"],
  ...["Encoding", "Flags", "Owner", "Group", "Permission", "Path", "Leads to", "Erasure coding", "Ephemeral"],
  ...["Topic", "Partition", "Record", "Replicas", "In sync", "Leader", "Controller", "Coordinator", "Compression"],
  ...["First offset", "End (high watermark)", "Last stable offset", "Format", "Problem", "Broker"],
  ...["Consumer group", "Protocol", "Assignor", "Member", "Subscribed to", "Assigned"],
  ...["Subject", "Subjects", "Latest version", "Schema ID", "References"],
  ...["cleanup.policy", "retention.ms", "retention.bytes"],
  ...["Queue", "Exchange", "Virtual host", "Policy", "Operator policy", "Connection", "Channel", "User"],
  ...["Indexes", "View on", "Time to live", "Replication", "Strategy", "Partition key", "Sorted by"],
]);

export function screenFacts(facts: readonly Fact[]): readonly Fact[] {
  return facts.flatMap(({ label, value, isMissing }): Fact[] => {
    if (isMissing || ("message" in value && value.message.startsWith("unknown")))
      return [{ label, value: withoutQuotes(value), isMissing: true }];
    if (PLAIN_FACTS.has(nameLabel(label))) return [{ label, value: withoutQuotes(value) }];
    // Nothing would be left of such a fact, and the document has its content.
    if ("verbatim" in value) return [];
    return [{ label: withoutStrings(label), value: withoutStrings(value) }];
  });
}

const nameLabel = (label: Text): string =>
  "message" in label ? label.message : "verbatim" in label ? label.verbatim : "";
