import type { ApiCompleteness, ApiContent, ApiFact, ApiPage } from "../../api";
import type { Address } from "../../core/address";
import type { Fact } from "../../core/contract/fact";
import { listDetails, type Node, type PageRequest, type Range } from "../../core/contract/system";
import { gap, missingGap } from "../../core/coverage";
import { Failure } from "../../core/failure";
import { matcher } from "../../core/names/matcher";
import { type Text, text } from "../../core/text";
import { listScreened, screenFacts } from "../masking/screen-rows";
import type { Observer } from "../observer";
import { findKey } from "../search/scope";
import { streamBytes } from "../stream-bytes";
import type { Call } from "./call";
import { apiCompleteness, apiCoverage, apiOrigin, listOmissions } from "./completeness";

export async function list<Link>(
  { observer, address, signal, frontEnd, screen, render }: Call<Link>,
  input: PageRequest,
): Promise<ApiPage<Link>> {
  const request: PageRequest = { ...input, shownIn: "list" };
  const page = await (screen
    ? listScreened(observer, screen, address, request, signal)
    : observer.children(address, request, signal));
  const hint = request.filter && explainFilter(observer, address, request.filter, page.nodes);
  return {
    nodes: page.nodes.map(({ address: child, label, kind, detail, moreDetail, expandable, size, modified }) => ({
      uri: frontEnd.toLink(child),
      label,
      kind,
      detail: listDetails({ detail, moreDetail }).map(render).join(" · ") || undefined,
      expandable,
      ...(size !== undefined && { size }),
      ...(modified !== undefined && { modified }),
    })),
    cursor: page.next,
    ...(hint && { hint: render(hint) }),
    ...apiCoverage(page.coverage, render),
  };
}

/** Why the rows may not be those that the filter was meant to select. */
function explainFilter(observer: Observer, parent: Address, filter: string, nodes: readonly Node[]): Text | undefined {
  const matches = matcher(filter);
  if (nodes.some(({ tabular, expandable, label }) => tabular && expandable && !matches(label)))
    return text("Directories are listed whatever their names, since their files may match the filter.");
  // The filter of keys applies to their whole names and stored forms, and that of documents may be a query.
  const isQuery = observer.disclosure(parent)?.hasQueryFilter && filter.trimStart().startsWith("{");
  if (nodes.length && !isQuery && !nodes.some(({ label, address }) => matches(label) || findKey(observer, address)))
    return text("The filter does not apply to the rows of this level. To find items below it, use search.");
  if (nodes.length || !/^[^{[]*\[.+\]/.test(filter)) return undefined;
  return text("A filter has only the wildcards * and ?. The address of a search or count also takes [a-z].");
}

export async function read(
  { observer, address, signal, frontEnd, mask, render }: Call,
  range: Range,
): Promise<ApiContent> {
  if (mask) {
    const what = text("Agents cannot read raw bytes, since they cannot be masked.");
    throw new Failure({ code: "forbidden", what, fix: text("Read the decoded value instead.") });
  }
  const part = await (frontEnd.takeBytes
    ? streamBytes(observer, address, range, frontEnd.takeBytes, signal)
    : observer.read(address, range, signal));
  const { bytes, begin = 0, total, next, notice, origin } = part;
  const continues = next !== undefined || Math.max(begin, range.offset) + bytes.length < (total ?? 0);
  const rest = notice ? text("Only a part was read: {0}", notice) : text("Only a part was read.");
  return {
    bytes,
    total,
    ...apiCompleteness([continues ? gap(rest) : undefined, ...listOmissions(part).map((why) => gap(why))], render),
    ...apiOrigin(origin),
  };
}

export interface Description extends ApiCompleteness {
  readonly facts: readonly ApiFact[];
}

export async function describe({ observer, address, signal, screen, render }: Call): Promise<Description> {
  const described = await observer.describe(address, signal);
  const facts = screen ? screenFacts(described) : described;
  const missing = facts.filter(isMissing);
  return {
    facts: facts.map(({ label, value }) => ({ label: render(label), value: render(value) })),
    ...apiCompleteness(
      missing.map(({ label, value }) => missingGap({ what: label, why: value })),
      render,
    ),
  };
}

const isMissing = ({ isMissing, value }: Fact): boolean =>
  isMissing === true || ("message" in value && value.message.startsWith("unknown"));
