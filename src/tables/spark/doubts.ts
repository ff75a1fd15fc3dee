// Lets our own filter decide what Spark cannot. Spark sends each distinct cell in doubt once, and the next plan names
// those that match by their hashes.

import type { SparkExpression, SparkRelation, SparkRow } from "../../core/contract/spark";
import { count, type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { type Cell, toSent } from "./cell-types";
import { and, call, cast, column, isIn, isNot, isNotNull, when } from "./expressions";
import { findUnread, type SparkLayout } from "./layout";
import { refuseField } from "./refusals";
import type { Leaf } from "./translate-filter";
import { any, certainly, isCertain, possibly, type Verdict, where } from "./verdict";

/** The most distinct cells that are fetched to be decided. */
export const MAX_DOUBTS = 20_000;

export interface Doubts {
  readonly plan: SparkRelation;
  /** Gives the verdicts that are certain, except where our filter is undecided too. `why` is then its reason. */
  decide(
    rows: readonly SparkRow[],
    decode: (sent: unknown, cell: Cell) => Decoded,
  ): Promise<{ readonly judge: (leaf: Leaf) => Verdict; readonly why?: Text }>;
}

/** JSON drops the microseconds of a time, and a cast the quotes in a list. Together, they tell all values apart. */
const identify = ({ value }: Cell): SparkExpression =>
  call("xxhash64", call("to_json", call("struct", value)), cast(value, "string"));

const findDoubt = ({ yes, maybe }: Verdict): SparkExpression => and(maybe, isNot(yes));

/** @param whole The verdict of the whole filter. A leaf's doubt does not matter in a row that others decide. */
export function planDoubts(
  layout: SparkLayout,
  leaves: readonly Leaf[],
  judge: (leaf: Leaf) => Verdict,
  whole: Verdict,
): Doubts {
  const open = leaves.filter((leaf) => !isCertain(judge(leaf)));
  const unread = findUnread(layout);
  const condition = and(findDoubt(whole), ...(unread ? [isNot(unread)] : []));
  const each = (prefix: string, build: (leaf: Leaf, at: number) => SparkExpression) =>
    Object.fromEntries(open.map((leaf, at) => [`${prefix}${at}`, build(leaf, at)]));
  const cells: SparkRelation = {
    kind: "select",
    input: { kind: "filter", input: layout.input, condition },
    columns: {
      ...each("id", (leaf) => when(findDoubt(judge(leaf)), identify(leaf.cell))),
      ...each("cell", ({ cell }) => toSent(cell)),
    },
  };
  const figures = each("cell", (_, at) => call("first", when(isNotNull(column(`id${at}`)), column(`cell${at}`))));
  const distinct: SparkRelation = {
    kind: "group",
    input: cells,
    keys: each("id", (_, at) => column(`id${at}`)),
    figures,
  };
  return {
    plan: { kind: "limit", input: distinct, rows: MAX_DOUBTS + 1 },
    async decide(rows, decode) {
      const sent = open.map(
        (_, at) =>
          new Map(
            rows.flatMap((row) => (row[`id${at}`] === null ? [] : [[row[`id${at}`] as bigint, row[`cell${at}`]]])),
          ),
      );
      if (rows.length > MAX_DOUBTS) throw refuseMany(open, sent);
      const verdicts = new Map<Leaf, Verdict>();
      let why: Text | undefined;
      for (const [at, leaf] of open.entries()) {
        const [matching, undecided]: [bigint[], bigint[]] = [[], []];
        for (const [id, value] of sent[at] ?? []) {
          const truth = await leaf.decide(decode(value, leaf.cell));
          if (truth) (truth === true ? matching : undecided).push(id);
          if (typeof truth === "object") ({ why } = truth);
        }
        const { yes, maybe } = judge(leaf);
        const id = identify(leaf.cell);
        verdicts.set(
          leaf,
          any(certainly(yes), where(maybe, any(certainly(isIn(id, matching)), possibly(isIn(id, undecided))))),
        );
      }
      return { judge: (leaf) => verdicts.get(leaf) ?? judge(leaf), why };
    },
  };
}

function refuseMany(leaves: readonly Leaf[], cells: readonly ReadonlyMap<bigint, unknown>[]) {
  const sizes = cells.map(({ size }) => size);
  return refuseField(
    leaves[sizes.indexOf(Math.max(...sizes))]?.name ?? "",
    text(
      "More than {0} different values would have to be compared here, since Spark compares them differently.",
      count(MAX_DOUBTS),
    ),
    text("Check that the condition fits the column's type, add another condition, or run the query here."),
  );
}
