// What one run leaves for the next: its findings, with names and digests but without values.

import { hash } from "node:crypto";
import * as v from "valibot";
import { type Address, containsAddress } from "../../../core/address";
import { getOrCreate } from "../../../core/collections/group-by";
import type { ItemState } from "../../../core/contract/changes";
import { type Text, text } from "../../../core/text";
import { CHANGE_RULES } from "../../rules/catalog";
import { hashValue } from "../copy";
import type { Finding, RuleId } from "../finding";
import type { ChangesHost } from "../host";
import { formatName } from "../names";
import { nameFields } from "../rules/wrong-values/siblings";

export const MAX_FINDINGS = 200;
const MAX_AGE_MS = 7 * 86_400_000;

const STRINGS = v.pipe(v.array(v.string()), v.readonly());

/** The stored format. Later versions must still read it. */
const OPEN_FINDING = v.object({
  id: v.string(),
  /** The digest of the connection's names and servers. */
  server: v.string(),
  /** The path of the marked place. */
  location: STRINGS,
  rule: v.picklist(Object.keys(CHANGE_RULES) as RuleId[]),
  subject: v.string(),
  searchText: v.optional(v.string()),
  symptom: v.optional(v.record(v.string(), v.union([v.string(), v.number(), v.boolean(), STRINGS]))),
  /** Paths, each with the result of `toFingerprint`. */
  items: v.array(v.tuple([STRINGS, v.string()])),
  hasMoreItems: v.boolean(),
  /** The results of `toSiblingKey` for those items. */
  siblings: STRINGS,
  /** When it was last known to be there, in milliseconds since 1970. */
  seenAt: v.number(),
  /** The number of runs since then, none of which could check it. */
  missedRuns: v.number(),
});

export type OpenFinding = v.InferOutput<typeof OPEN_FINDING>;

/** Equal for equal contents; empty if the content is unknown. */
export const toFingerprint = (state: ItemState | undefined): string =>
  Buffer.from((state?.value ? hashValue(state.value) : state?.digest) ?? []).toString("base64url", 0, 9);

/** Stands in for the sentence of a finding, which may quote values and so is never stored. */
export function describeWithoutValues({ rule, subject, symptom }: Pick<Finding, "rule" | "subject" | "symptom">): Text {
  const summary = text("{0} · {1}", formatName(subject), CHANGE_RULES[rule].summary);
  const paths = typeof symptom?.paths === "object" ? symptom.paths : [];
  return paths.length ? text("{0} ({1})", summary, nameFields(paths)) : summary;
}

const byHost = new WeakMap<ChangesHost, OpenFindings>();

export const getOpenFindings = (host: ChangesHost): OpenFindings =>
  getOrCreate(byHost, host, () => new OpenFindings(host));

/** A marked place, and the digest of its servers. */
export interface FindingPlace {
  readonly address: Address;
  readonly server: string;
}

const isAt = (open: OpenFinding, { address, server }: FindingPlace): boolean =>
  open.server === server &&
  [open.location, ...open.items.map(([path]) => path)].some((path) => containsAddress(address, { ...address, path }));

export class OpenFindings {
  /** By ID. Sentences may quote values, so they are not stored. */
  readonly sentences = new Map<string, Text>();
  private inMemory: readonly OpenFinding[] = [];

  constructor(private readonly host: ChangesHost) {}

  locate(address: Address): FindingPlace {
    const names = [address.profile, address.connection, this.host.endpoint(address)];
    return { address, server: hash("sha256", JSON.stringify(names), "base64url").slice(0, 16) };
  }

  /** The open findings of each place. One that spans several belongs to the first. */
  list(places: readonly FindingPlace[]): readonly (readonly OpenFinding[])[] {
    const byPlace = Map.groupBy(this.load(), (open) => places.find((place) => isAt(open, place)));
    return places.map((place) => byPlace.get(place) ?? []);
  }

  async replace(places: readonly FindingPlace[], findings: readonly OpenFinding[]): Promise<void> {
    const old = this.load();
    const others = old.filter((open) => !places.some((place) => isAt(open, place)));
    if (!findings.length && others.length === old.length) return;
    this.inMemory = [...findings, ...others].slice(0, MAX_FINDINGS);
    const used = new Set([...old, ...this.inMemory].map(({ id }) => id));
    for (const id of this.sentences.keys()) if (!used.has(id)) this.sentences.delete(id);
    await this.host.findingStore?.store(this.inMemory);
  }

  restore({ id, rule, subject, searchText, symptom, items }: OpenFinding, place: Address): Finding {
    const sentence = this.sentences.get(id) ?? describeWithoutValues({ rule, subject, symptom });
    return {
      rule,
      subject,
      searchText,
      symptom,
      text: sentence,
      items: items.map(([path]) => ({ address: { ...place, path } })),
    };
  }

  private load(): readonly OpenFinding[] {
    const store = this.host.findingStore;
    const stored = store ? store.load() : this.inMemory;
    const all: readonly unknown[] = Array.isArray(stored) ? stored : [];
    return all.filter((one) => v.is(OPEN_FINDING, one)).filter(({ seenAt }) => Date.now() - seenAt < MAX_AGE_MS);
  }
}
