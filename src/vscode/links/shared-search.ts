// A search as a team shares it, in the workspace's settings or in a link. It names no profile, host or login.
import { isRecord } from "../../core/collections/is-record";

export interface SharedSearch {
  readonly name?: string;
  /** An address without its profile, such as `kafka/topics/orders`. It is empty for a search of a whole profile. */
  readonly place: string;
  /** The other members are those of `SearchChoices` that differ from their defaults. Its `places` are like `place`. */
  readonly [choice: string]: unknown;
}

export const isSharedSearch = (value: unknown): value is SharedSearch =>
  isRecord(value) && typeof value.place === "string" && (value.name === undefined || typeof value.name === "string");

/** Chats and browsers change none of these characters. */
export const encodeSearch = (search: SharedSearch): string => Buffer.from(JSON.stringify(search)).toString("base64url");

export function decodeSearch(encoded: string): SharedSearch | undefined {
  try {
    const search: unknown = JSON.parse(Buffer.from(encoded, "base64url").toString());
    return isSharedSearch(search) ? search : undefined;
  } catch {
    return undefined;
  }
}

/** All that a search does, for whoever is asked whether to open it. */
export const describeSearch = ({ name: _, place, ...choices }: SharedSearch): string =>
  [place, ...Object.entries(choices).map(([name, value]) => `${name}: ${JSON.stringify(value)}`)]
    .filter(Boolean)
    .join("\n");
