import type { Address } from "../../../core/address";

/** The places of one tree, each once, without those that lie within another. */
export function findOutermostPlaces(places: readonly Address[]): readonly Address[] {
  const plain = places.map(({ profile, connection, path }) => ({
    profile,
    connection,
    path: path.at(-1) === "" ? path.slice(0, -1) : path,
  }));
  const byPath = new Map(plain.map((place) => [place.path.join("/"), place]));
  return [...byPath.values()].filter(
    ({ path }) => !path.some((_, depth) => byPath.has(path.slice(0, depth).join("/"))),
  );
}
