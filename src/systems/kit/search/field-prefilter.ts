import { ENTRY_FACTS, type SearchRequest } from "../../../core/contract/search";
import type { Decoded } from "../../../core/values/decoded";
import { JsonFieldReader } from "../../../decoders/json/field-reader";

/** Rules out or counts values by the few fields that a request reads. Such a value is settled: it needs no parser and no filter. */
export class FieldPrefilter {
  /** true: a path may mean a fact of an entry, which its value does not have */
  readonly mayReadEntryFacts: boolean;
  readonly hasNestedPaths: boolean;
  private readonly reader: JsonFieldReader;

  constructor(
    private readonly request: SearchRequest,
    readonly paths: ReadonlySet<string>,
  ) {
    const split = [...paths].map((path) => path.split("."));
    this.reader = new JsonFieldReader(split);
    this.hasNestedPaths = split.some(({ length }) => length > 1);
    this.mayReadEntryFacts = ENTRY_FACTS.some((name) => paths.has(name));
  }

  /** Returns false if the item is left to the filter. @param value has the item's values at `paths` */
  settle(value: Decoded | undefined): boolean {
    if (value === undefined) return false;
    const { filter, sink } = this.request;
    return filter.projection?.excludes(value) || sink?.addProjected?.({ paths: this.paths, value }) === true;
  }

  /** @param json see `Content.plainJson` */
  settleJson(json: Uint8Array | undefined, start = 0, end?: number): boolean {
    return json?.[start] === 0x7b && this.settle(this.reader.read(json, start, end));
  }
}

const prefilters = new WeakMap<SearchRequest, FieldPrefilter>();

/** Undefined if the filter has to see every item. With a mask, it must not get a value whose name the mask heeds. */
export function findFieldPrefilter(request: SearchRequest): FieldPrefilter | undefined {
  const { filter, sink } = request;
  if (filter.readsKeyFacts || !(filter.projection || sink?.paths?.size)) return undefined;
  if (!prefilters.has(request)) {
    const compared = filter.projection?.paths.map((path) => path.join(".")) ?? [];
    prefilters.set(request, new FieldPrefilter(request, new Set([...compared, ...(sink?.paths ?? [])])));
  }
  return prefilters.get(request);
}
