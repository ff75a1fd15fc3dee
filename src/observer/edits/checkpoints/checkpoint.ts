import { hash } from "node:crypto";
import * as v from "valibot";
import { pickRouteFields } from "../../../connections/secret-keys";
import { type Address, containsAddress, parseAddress } from "../../../core/address";
import { isRecord } from "../../../core/collections/is-record";
import type { Values } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { findSystem } from "../../../systems/index";
import type { Observer } from "../../observer";

const placeSchema = v.pipe(
  v.string(),
  v.rawTransform(({ dataset, addIssue, NEVER }) => {
    const place = parseAddress(dataset.value);
    if (!place) addIssue();
    return place ?? NEVER;
  }),
);
const placesSchema = v.tupleWithRest([placeSchema], placeSchema);
const groupSchema = v.object({
  database: v.string(),
  name: v.string(),
  isExcluded: v.boolean(),
  isLeftOut: v.boolean(),
});

/** The stored form of `RestoreChoices`. */
export const choicesSchema = v.object({
  excluded: v.optional(v.pipe(v.array(placeSchema), v.readonly())),
  chosen: v.optional(v.pipe(v.array(groupSchema), v.readonly())),
});

/** The stored manifest of a checkpoint. After any change, it must still read what released versions have written. */
export const manifestSchema = v.object({
  version: v.literal(1),
  savedAt: v.number(),
  /** True for an undo copy, which has the state that a restore replaced. */
  isUndo: v.boolean(),
  /** The ID of the checkpoint that was restored. Only undo copies since 0.5.0 have it. */
  restored: v.optional(v.string()),
  /** The ID of the first attempt's undo copy, if this is the copy of a later attempt at the same restore. */
  firstCopy: v.optional(v.string()),
  workspace: v.object({ id: v.string(), name: v.string() }),
  /** One export for each connection. */
  parts: v.array(
    v.object({
      places: placesSchema,
      /** This and `mapping` are the digests of `digestRoute`. Version 0.4.0 wrote no `mapping`. */
      server: v.string(),
      mapping: v.optional(v.string()),
      /** See `RestoreSource.identify`. */
      identity: v.optional(v.string()),
      /** An undo copy has the choices of its restore, so that an undo touches the same groups. */
      ...choicesSchema.entries,
      items: v.number(),
      bytes: v.number(),
      gaps: v.array(v.string()),
    }),
  ),
  /** The connections without an export. Without `why`, their system has no checkpoints. */
  omitted: v.array(v.object({ places: placesSchema, why: v.optional(v.string()) })),
});

export type CheckpointManifest = v.InferOutput<typeof manifestSchema>;
export type CheckpointContent = Pick<CheckpointManifest, "parts" | "omitted">;
export type CheckpointPart = CheckpointContent["parts"][number];

export interface Checkpoint extends CheckpointManifest {
  /** The name of the checkpoint's folder. */
  readonly id: string;
  readonly folder: string;
}

export const listPlaces = ({ parts, omitted }: CheckpointContent): readonly Address[] =>
  [...parts, ...omitted].flatMap(({ places }) => places);

export const isPartial = ({ parts, omitted }: CheckpointContent): boolean =>
  parts.some(({ gaps }) => gaps.length > 0) || omitted.some(({ why }) => why !== undefined);

export const isCovered = (place: Address, places: readonly Address[]): boolean =>
  places.some((outer) => containsAddress(outer, place));

/** The fields that send an address elsewhere, or choose the server behind it. */
const MAPPING_FIELDS = ["hostMap", "natMap", "master"];

/**
 * Returns digests that differ once the connection of a place leads to another server. Another database in the URL or
 * another user counts too: a restore would delete as new what only they can see. They are digests, since a URL may have
 * a password.
 */
export function digestRoute(observer: Observer, place: Address): Required<Pick<CheckpointPart, "server" | "mapping">> {
  const { system = "", values = {} } = observer.connection(place) ?? {};
  const mappings = MAPPING_FIELDS.flatMap((field) => listEntries(values[field]).map((entry) => `${field} ${entry}`));
  return {
    server: digest([...listAddressFacts(system, values), values.user]),
    mapping: digest(mappings.sort()),
  };
}

/** Like `server` of `digestRoute`, but it is the same for all users. */
export function digestAddress(observer: Observer, place: Address): string {
  const { system = "", values = {} } = observer.connection(place) ?? {};
  return digest(listAddressFacts(system, values));
}

const listAddressFacts = (system: string, values: Values): readonly unknown[] => [
  system,
  findSystem(system)?.endpoint(values),
  pickRouteFields(values),
  values.url,
];

const digest = (facts: readonly unknown[]): string => hash("sha256", JSON.stringify(facts));

/** The entries of a field, so that neither their order nor an empty field changes a digest. */
function listEntries(value: unknown): readonly string[] {
  if (isRecord(value)) return Object.entries(value).map((entry) => JSON.stringify(entry));
  return value ? [String(value)] : [];
}

/** Whether the connection of a place still has the route that `digestRoute` has recorded. */
export function hasSameServer(
  observer: Observer,
  { places, server, mapping }: Pick<CheckpointPart, "places" | "server" | "mapping">,
): boolean {
  const now = digestRoute(observer, places[0]);
  return server === now.server && (mapping ?? now.mapping) === now.mapping;
}

export function refuseProduction({ profiles }: Observer, places: readonly Address[]): void {
  const profile = places.map((place) => profiles.byId(place.profile)).find((one) => one?.production);
  if (!profile) return;
  throw new Failure({
    code: "forbidden",
    what: text("{0} is a production profile, in which checkpoints are neither saved nor restored.", profile.name),
    why: text("A restore would revert everybody's writes."),
  });
}

export const noCheckpoints = (): Failure =>
  new Failure({ code: "unsupported", what: text("Only Redis, Kafka, MongoDB and HDFS have checkpoints.") });
