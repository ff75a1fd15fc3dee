import type { Address } from "../../../core/address";
import type { Session } from "../../../core/contract/system";
import { Failure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { RunCall } from "../call-context";
import { parseTarget } from "../target";
import { lacksAuthorizer } from "./authorizer";
import { AclBrowser } from "./browser";
import { linkEditDenials, linkLagDenials, withDenialLink } from "./denials";
import { aclsNode } from "./nodes";
import { isInAcls, listAncestors, toAclAddress } from "./target";

const LEVELS_WITH_ACLS: ReadonlySet<string> = new Set(["root", "topic", "groups", "group"]);

/**
 * Adds `acls` to a session. A broker logs each denied request, so ACLs are requested only for their own addresses, and
 * are never polled. They have no rows if the cluster has no authorizer.
 */
export function withAcls<
  S extends Session & Required<Pick<Session, "probe" | "readValue" | "search" | "edits" | "lag">>,
>(session: S, run: RunCall): S {
  const acls = new AclBrowser(run);
  let hasNoAcls: boolean | undefined;
  const own = {
    async children(parent, request, signal) {
      if (isInAcls(parent)) return acls.list(parent, request, signal);
      const page = await withDenialLink(parent, session.children(parent, request, signal));
      const target = parseTarget(parent);
      if (!request.shownIn || !target || !LEVELS_WITH_ACLS.has(target.is)) return page;
      if (hasNoAcls === undefined || (request.refresh && parent.path.length === 0))
        hasNoAcls = (await run(signal, ({ cluster }) => lacksAuthorizer(cluster)).catch(orFailure(signal))) === true;
      if (hasNoAcls) return page;
      // Even a group without members has its ACLs to expand.
      if (target.is === "groups") return { ...page, nodes: page.nodes.map((node) => ({ ...node, expandable: true })) };
      if (page.next !== undefined) return page;
      const names =
        target.is === "topic" ? ["topics", target.topic] : target.is === "group" ? ["groups", target.group] : [];
      return { ...page, nodes: [...page.nodes, aclsNode(toAclAddress(parent, ...names))] };
    },
    async probe(levels, signal) {
      const signals = await session.probe(levels, signal);
      return levels.map(({ parent }, at) => (isInAcls(parent) ? "never" : (signals[at] ?? "never")));
    },
    edits: linkEditDenials(session.edits),
    lag: linkLagDenials(session.lag),
    search: {
      async search(address, request, signal) {
        if (isInAcls(address)) throw new Failure({ code: "unsupported", what: text("Only topics can be searched.") });
        return withDenialLink(address, session.search.search(address, request, signal));
      },
    },
    ancestors: listAncestors,
    find: (address, signal) => withDenialLink(address, choose(address).find(address, signal)),
    describe: (address, signal) => withDenialLink(address, choose(address).describe(address, signal)),
    read: (address, range, signal) => withDenialLink(address, choose(address).read(address, range, signal)),
    readValue: async (address, range, signal) =>
      isInAcls(address) ? undefined : withDenialLink(address, session.readValue(address, range, signal)),
  } satisfies Partial<Session>;
  const choose = (address: Address): Pick<Session, "find" | "describe" | "read"> =>
    isInAcls(address) ? acls : session;
  return { ...session, ...own };
}
