// Compares the effective settings of two topics, or of all topics of two connections.
import { clip } from "../../core/bytes";
import type { PlaceSettings, Setting, SettingsList } from "../../core/contract/settings";
import { count, plural, type Text, text, verbatim } from "../../core/text";
import {
  type Difference,
  type DifferenceSide,
  describeOnlyIn,
  type Findings,
  getOther,
  LargestDifferences,
  mapPair,
  ONLY_IN,
  type Pair,
  placeGaps,
  SIDES,
} from "./difference";

const MAX_SHOWN_LENGTH = 200;

/** Compares the only place of each list, whatever their names are. */
export function compareSettings(lists: Pair<SettingsList>): Findings {
  const { a, b } = mapPair(lists, ({ places }) => places[0]);
  const { differences = [], compared = 0, unknown = 0 } = a && b ? comparePlaces({ a, b }, "", 1) : {};
  return {
    differences,
    compared: [
      plural(compared, "Compared 1 effective setting.", "Compared {0} effective settings."),
      ...noteUnknown(unknown),
    ],
    gaps: SIDES.flatMap((side) => placeGaps(side, lists[side].gaps)),
  };
}

/** Compares the places of the same name, and reports those that one side lacks. */
export function compareTopics(lists: Pair<SettingsList>, limit: number): Findings {
  const byName = mapPair(lists, ({ places }) => new Map(places.map((place) => [place.name, place])));
  const names = new Set([...byName.a.keys(), ...byName.b.keys()]);
  const found = new LargestDifferences(limit);
  let shared = 0;
  let unknown = 0;
  for (const name of names) {
    const { a, b } = mapPair(byName, (places) => places.get(name));
    const only = a ? "a" : "b";
    if (a && b) {
      const own = comparePlaces({ a, b }, `${name}/`, 0.5 / names.size);
      for (const difference of own.differences) found.add(difference);
      shared++;
      unknown = Math.max(unknown, own.unknown);
    } else if (!lists[getOther(only)].mayLackPlaces) {
      const side = { [only]: { address: (a ?? b)?.address } };
      found.add({
        kind: "item",
        path: name,
        aspect: ONLY_IN[only],
        label: describeOnlyIn(only),
        size: 1 / names.size,
        ...side,
      });
    }
  }
  const differences = found.list();
  const sentence = text(
    "Compared the names of {0} topics in A and {1} in B, and the effective settings of the {2} that both have. Records and internal topics were not compared.",
    ...[byName.a.size, byName.b.size, shared].map(count),
  );
  return {
    differences,
    unlisted: found.total - differences.length,
    compared: [sentence, ...noteUnknown(unknown)],
    gaps: SIDES.flatMap((side) => placeGaps(side, lists[side].gaps)),
    read: byName.a.size + byName.b.size,
  };
}

function comparePlaces(places: Pair<PlaceSettings>, prefix: string, size: number) {
  const differences: Difference[] = [];
  let compared = 0;
  let unknown = 0;
  for (const name of new Set([...places.a.settings.keys(), ...places.b.settings.keys()])) {
    const { a, b } = mapPair(places, ({ settings }) => settings.get(name));
    const only = a ? "a" : "b";
    if (!(a && b) && !places[getOther(only)].isWhole) continue;
    if (!(a && b) && (a ?? b)?.isDefault) {
      unknown++;
      continue;
    }
    compared++;
    if (a && b && a.value === b.value) continue;
    differences.push({
      kind: "setting",
      path: prefix + name,
      ...(a && b ? { aspect: "value", label: text("value") } : { aspect: ONLY_IN[only], label: describeOnlyIn(only) }),
      size,
      a: a && toSide(a, places.a),
      b: b && toSide(b, places.b),
    });
  }
  return { differences, compared, unknown };
}

const toSide = ({ value }: Setting, { address }: PlaceSettings): DifferenceSide => ({
  shown: verbatim(value === "" ? '""' : clip(`${value}`, MAX_SHOWN_LENGTH)),
  value,
  address,
});

const noteUnknown = (settings: number): readonly Text[] =>
  settings
    ? [
        plural(
          settings,
          "1 default setting that only one server knows was left out.",
          "{0} default settings that only one server knows were left out.",
        ),
      ]
    : [];

/** The settings as a text with one on each line, for the diff editor. */
export const formatSettings = ({ settings }: PlaceSettings): string =>
  [...settings].map(([name, { value }]) => `${name}=${value ?? ""}\n`).join("");
