import { type Address, child } from "../../../core/address";
import type { DocumentPart } from "../../../core/contract/document";
import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest, Range } from "../../../core/contract/system";
import { Failure, nothingAt } from "../../../core/failure";
import { nameMatcher } from "../../../core/names/stored-forms";
import { text } from "../../../core/text";
import { partOfBytes } from "../../kit/document-part";
import { buildPage, compareNames, fixedPage, sliceNames, slicePage } from "../../kit/paging";
import { RecentCache } from "../../kit/recent-cache";
import type { RunCall } from "../call-context";
import { type Acl, fetchAcls } from "./entries";
import { ACL_FACTS, aclsNode, entryFacts, entryNode, indexNode, isNote, noteNode, selectionNode } from "./nodes";
import {
  type AclIndex,
  type AclTarget,
  getEntryKey,
  getResourceKey,
  parseAclTarget,
  requireAclTarget,
  toAclAddress,
  toAclFilter,
} from "./target";

/** How long one response serves the later pages of a list, or the later parts of a document. */
const KEPT_MS = 60_000;

/** The rows and documents at and below `acls`. */
export class AclBrowser {
  private readonly lists = new RecentCache<readonly Acl[] | undefined>(KEPT_MS, 4);
  private readonly documents = new RecentCache<Uint8Array>(KEPT_MS);

  constructor(private readonly run: RunCall) {}

  async list(parent: Address, request: PageRequest, signal: AbortSignal): Promise<Page> {
    const target = requireAclTarget(parent);
    if (isEntry(target)) return buildPage([]);
    const again = request.cursor === undefined || request.refresh;
    const acls = await this.lists.load(parent.path.join("/"), signal, () => this.fetch(target, signal), again);
    const isSidebar = request.shownIn === "sidebar";
    if (isSidebar && !acls?.length) return buildPage([noteNode(parent, acls ? "noEntries" : "noAuthorizer")]);
    if (!acls) throw noAuthorizer();
    if (target.is === "index") return listIndex(parent, target.by, acls, request);
    if (target.is === "all") {
      const indexes = acls.length ? (["principals", "resources"] as const) : [];
      return fixedPage(
        indexes.map((by) => indexNode(child(parent, by), by)),
        request,
      );
    }
    // A tree that is filtered for a topic must still show its prefixed and wildcard entries.
    const wanted = isSidebar ? acls : acls.filter(matchAcl(request.filter));
    const piece = slicePage(sortEntries(wanted), request, ({ key }) => key);
    return buildPage(
      piece.items.map(({ acl }) => entryNode(parent, target.by, acl)),
      piece,
    );
  }

  async find(address: Address, signal: AbortSignal): Promise<Node | undefined> {
    const target = parseAclTarget(address);
    if (!target) return undefined;
    const whole = child(address);
    if (target.is !== "selection") return target.is === "all" ? aclsNode(whole) : indexNode(whole, target.by);
    const { by, name } = target;
    if (isEntry(target)) {
      const [acl] = await this.require(target, signal);
      return acl && entryNode(toAclAddress(address, by, name), by, acl);
    }
    if (by === "topics" || by === "groups") return aclsNode(whole);
    // A selection without entries is an empty list, not a wrong address.
    return selectionNode(whole, by, await this.require(target, signal)) ?? aclsNode(whole);
  }

  async describe(address: Address, signal: AbortSignal): Promise<readonly Fact[]> {
    if (isNote(address)) return [];
    const target = requireAclTarget(address);
    if (!isEntry(target)) return ACL_FACTS;
    const [acl] = await this.require(target, signal);
    if (!acl) throw nothingAt(address);
    return entryFacts(acl);
  }

  async read(address: Address, range: Range, signal: AbortSignal): Promise<DocumentPart> {
    const target = requireAclTarget(address);
    const write = async () => {
      const acls = sortEntries(await this.require(target, signal)).map(({ acl }) => acl);
      if (isEntry(target) && !acls.length) throw nothingAt(address);
      return Buffer.from(`${JSON.stringify({ acls }, undefined, 2)}\n`);
    };
    const bytes = await this.documents.load(address.path.join("/"), signal, write, !address.part && !range.offset);
    return { ...partOfBytes(bytes, address.part, range), language: "json" };
  }

  private async require(target: AclTarget, signal: AbortSignal): Promise<readonly Acl[]> {
    const acls = await this.fetch(target, signal);
    if (!acls) throw noAuthorizer();
    return acls;
  }

  private async fetch(target: AclTarget, signal: AbortSignal): Promise<readonly Acl[] | undefined> {
    const filter = target.is === "selection" ? toAclFilter(target) : {};
    const acls = await this.run(signal, ({ cluster }) => fetchAcls(cluster, filter));
    if (target.is !== "selection") return acls;
    const { by, name, entry } = target;
    return acls?.filter(
      (acl) =>
        (by !== "resources" || getResourceKey(acl) === name) && (entry === undefined || getEntryKey(acl) === entry),
    );
  }
}

const isEntry = (target: AclTarget): boolean => target.is === "selection" && target.entry !== undefined;

const noAuthorizer = (): Failure =>
  new Failure({
    code: "unsupported",
    what: text("The cluster has no authorizer, so Kafka checks no ACLs."),
    fix: text("To use ACLs, set authorizer.class.name on the brokers and controllers."),
  });

/** DENY comes first, since it wins. */
const sortEntries = (acls: readonly Acl[]) =>
  acls
    .map((acl) => ({ acl, key: `${acl.permissionType === "DENY" ? 0 : 1}${getEntryKey(acl)}` }))
    .sort((one, other) => compareNames(one.key, other.key));

function matchAcl(filter: string | undefined): (acl: Acl) => boolean {
  const matches = nameMatcher(filter);
  return ({ principal, name }) => matches(principal) || matches(name);
}

function listIndex(parent: Address, by: AclIndex, acls: readonly Acl[], request: PageRequest): Page {
  const matches = matchAcl(request.filter);
  const groups = Map.groupBy(acls, by === "resources" ? getResourceKey : ({ principal }) => principal);
  const wanted = [...groups].filter(([, own]) => own.some(matches));
  const piece = sliceNames(wanted, request, ([key]) => key);
  return buildPage(
    piece.items.flatMap(([key, own]) => selectionNode(child(parent, key), by, own) ?? []),
    piece,
  );
}
