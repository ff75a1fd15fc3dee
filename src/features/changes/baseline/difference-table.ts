// The differences of two runs as a table: what differs, what it was, and what it is now.
import { clip } from "../../../core/bytes";
import { count, duration, type Text, text, verbatim } from "../../../core/text";
import { allowsValueType, type FieldDifference } from "./compare-fields";
import type { Difference, PatternDifferences, RunComparison } from "./compare-run";
import { describeRange, describeTypes, joinWithOr } from "./describe";
import { formatTypes } from "./notation";
import type { CountName, FieldShape, Shape, TtlShape } from "./shape";

export interface DifferenceRow {
  readonly pattern: string;
  readonly aspect: Text;
  readonly before: Text;
  readonly now: Text;
}

/** Another type, field or time to live is rarely chance, whereas counts vary with the input and with other programs. */
export const listDifferenceRows = ({ patterns }: RunComparison): readonly DifferenceRow[] =>
  patterns
    .flatMap((of) => of.differences.map((difference) => ({ of, difference })))
    .sort((one, other) => rank(one.difference) - rank(other.difference))
    .map(({ of, difference }) => ({ pattern: of.pattern, ...describeSides(difference, of) }));

/** The shape comes first, then what no longer happens, then what is new, and then other amounts. */
function rank(difference: Difference): number {
  if (difference.kind !== "count" && difference.kind !== "consumed") return 0;
  if (difference.actual.max === 0) return 1;
  return difference.expected.max === 0 ? 2 : 3;
}

const COUNT_WORDS: Readonly<Record<CountName, Text>> = {
  written: text("written"),
  deleted: text("deleted"),
  tombstones: text("tombstones"),
  membersWritten: text("members written"),
  membersRemoved: text("members removed"),
  messages: text("messages"),
};

export const nameCount = (name: CountName, shape: Shape | undefined): Text =>
  name === "written" && `${shape?.types}` === "record" ? text("records") : COUNT_WORDS[name];

function describeSides(difference: Difference, { seen, expected }: PatternDifferences): Omit<DifferenceRow, "pattern"> {
  const build = <T>(aspect: Text, sides: Readonly<Record<"expected" | "actual", T>>, describe: (side: T) => Text) => ({
    aspect,
    before: describe(sides.expected),
    now: describe(sides.actual),
  });
  switch (difference.kind) {
    case "count":
      return build(nameCount(difference.name, seen ?? expected), difference, (side) => describeRange(side, count));
    case "consumed":
      return build(text("consumed by {0}", difference.name), difference, (side) => describeRange(side, count));
    case "type":
      return build(text("type"), difference, (side) => verbatim(formatTypes(side)));
    case "ttl":
      return build(text("time to live"), difference, describeTtl);
    case "field":
      return build(text("field “{0}”", clip(difference.name, 100)), difference, (side) =>
        describeField(side, difference),
      );
  }
}

function describeTtl({ none, range }: TtlShape): Text {
  if (!range) return none ? text("none") : text("unchanged");
  const some = describeRange(range, duration);
  return none ? joinWithOr(some, text("none")) : some;
}

function describeField(side: FieldShape | undefined, { expected, actual }: FieldDifference): Text {
  if (!side) return text("missing");
  if (!expected || !actual?.types.every((type) => allowsValueType(expected, type))) return describeTypes(side);
  if (side.presence === "all") return text("in all values");
  return side.count === undefined ? text("in some values") : text("in {0} of the values", count(side.count));
}
