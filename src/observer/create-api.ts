import type { ApiCompleteness, ClusterObserverApi } from "../api";
import { inEnglish } from "../core/text";
import type { Observer } from "./observer";
import type { FrontEnd } from "./operations/call";
import type { OperationName, Results } from "./operations/operations";
import { listProfiles } from "./operations/profiles";

/**
 * Offers the operations as the methods of src/api.ts. Their code is loaded with the first call, not during activation.
 */
export function createApi<Link>(observer: Observer, frontEnd: FrontEnd<Link>): ClusterObserverApi<Link> {
  const method =
    <Name extends OperationName>(name: Name) =>
    async (link: Link | undefined, options?: object): Promise<Results<Link>[Name]> => {
      const { runOperation, withUnknownOptions } = await import("./operations/run");
      return withUnknownOptions(name, options, await runOperation(observer, frontEnd, name, link, options));
    };
  return {
    version: 1,
    profiles() {
      const { profiles, ...completeness } = listProfiles({ observer, frontEnd, render: inEnglish });
      return withCompleteness(profiles, completeness);
    },
    list: method("list"),
    read: method("read"),
    decode: method("decode"),
    async describe(link, options) {
      const { facts, ...completeness } = await method("describe")(link, options);
      return withCompleteness(facts, completeness);
    },
    health: method("health"),
    lag: method("lag"),
    jobs: method("jobs"),
    locks: method("locks"),
    search: method("search"),
    count: method("count"),
    fields: method("fields"),
    mark: method("mark"),
    changes: (id, options) => method("changes")(undefined, { ...options, id }),
    compare: (link, other, options) => method("compare")(link, { ...options, other }),
  };
}

/**
 * Adds `complete` and `why` to a result that was released as an array. They are not enumerable, so the array still
 * equals a plain one.
 */
function withCompleteness<T>(items: readonly T[], { complete, why }: ApiCompleteness): readonly T[] & ApiCompleteness {
  const members = { complete: { value: complete }, ...(why !== undefined && { why: { value: why } }) };
  return Object.defineProperties(items, members) as readonly T[] & ApiCompleteness;
}
