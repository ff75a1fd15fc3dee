import { createHash } from "node:crypto";
import * as v from "valibot";
import { pickRouteFields } from "../../connections/secret-keys";
import { type Address, containsAddress, parseAddress } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { findSystem } from "../../systems/index";
import type { Observer } from "../observer";

const placeSchema = v.pipe(
  v.string(),
  v.rawTransform(({ dataset, addIssue, NEVER }) => {
    const place = parseAddress(dataset.value);
    if (!place) addIssue();
    return place ?? NEVER;
  }),
);
const placesSchema = v.tupleWithRest([placeSchema], placeSchema);

/** Stored data: a change must still read what released versions have written. */
export const manifestSchema = v.object({
  version: v.literal(1),
  savedAt: v.number(),
  /** true: the state that a restore replaced */
  isUndo: v.boolean(),
  workspace: v.object({ id: v.string(), name: v.string() }),
  /** One export for each connection. `server` is from `identifyServer`. */
  parts: v.array(
    v.object({
      places: placesSchema,
      server: v.string(),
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
  readonly folder: string;
}

export const listPlaces = ({ parts, omitted }: CheckpointContent): readonly Address[] =>
  [...parts, ...omitted].flatMap(({ places }) => places);

export const isPartial = ({ parts, omitted }: CheckpointContent): boolean =>
  parts.some(({ gaps }) => gaps.length > 0) || omitted.some(({ why }) => why !== undefined);

export const isCovered = (place: Address, places: readonly Address[]): boolean =>
  places.some((outer) => containsAddress(outer, place));

/**
 * Differs once the connection of a place leads to another server. Another database in the URL or another user counts too:
 * a restore would delete as new what only they can see. It is a digest, since a URL may have a password.
 */
export function identifyServer(observer: Observer, place: Address): string {
  const { system = "", values = {} } = observer.connection(place) ?? {};
  const facts = [system, findSystem(system)?.endpoint(values), pickRouteFields(values), values.url, values.user];
  return createHash("sha256").update(JSON.stringify(facts)).digest("hex");
}

export const hasSameServer = (observer: Observer, { places, server }: CheckpointPart): boolean =>
  server === identifyServer(observer, places[0]);

export function refuseProduction({ profiles }: Observer, places: readonly Address[]): void {
  const profile = places.map((place) => profiles.byId(place.profile)).find((one) => one?.production);
  if (!profile) return;
  throw new Failure({
    code: "forbidden",
    what: text("{0} is a production profile, in which checkpoints are neither saved nor restored.", profile.name),
    why: text("A restore would revert everybody's writes."),
  });
}
