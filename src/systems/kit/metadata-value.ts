import type { ItemSource, ItemState } from "../../core/contract/changes";
import { joinWithComma, type Text } from "../../core/text";

/** The value of an item whose content is not read: its metadata or counters, as JSON. */
export const encodeMetadata = (metadata: object): Uint8Array => Buffer.from(JSON.stringify(metadata));

/** Reads what `encodeMetadata` wrote; undefined if the value was not kept. */
export const decodeMetadata = <T>(state: ItemState | undefined): T | undefined =>
  state?.value && JSON.parse(new TextDecoder().decode(state.value));

export const toMetadataDocument: ItemSource["toDocument"] = async (_address, state) => {
  const bytes = Buffer.from(`${JSON.stringify(decodeMetadata(state), undefined, 2)}\n`);
  return { bytes, total: bytes.length, language: "json" };
};

/** Undefined if there are no differences. */
export function joinDifferences(differences: readonly (Text | false | undefined)[]): Text | undefined {
  const present = differences.filter((one) => one !== false && one !== undefined);
  return present.length ? present.reduce(joinWithComma) : undefined;
}
