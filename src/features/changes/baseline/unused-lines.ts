// Lines of a baseline that are well-formed, but that no run can ever break. A check must not count them as matches.
// Some show in the file alone, which is then refused. Others show only beside a run, whose comparison is then partial.

import { toWildcard } from "../../../core/names/name-patterns";
import { type Text, text } from "../../../core/text";
import type { Change } from "../change";
import { matchesPattern } from "./patterns";
import { type ReportProblem, suggestName } from "./plain";
import { compileIgnored, type RunShapes, type SeenShape } from "./run-shapes";
import type { Baseline, Shape } from "./shape";
import { generalizePath } from "./shape-builder";

/** What the runs of a system can have. */
interface SystemShapes {
  /** The types of its items. */
  readonly types: readonly string[];
  /** The types that the server's modules can add. */
  readonly moduleType?: RegExp;
  /** What can follow the system's name in a pattern, unless that begins with `**`. */
  readonly place?: { readonly form: RegExp; readonly example: string };
  readonly hasTtls?: boolean;
}

const PATH = { form: /^(?!\/)/, example: "jobs/*" };
const TABLE = /\/|\*\*/;

const SYSTEMS = new Map<string, SystemShapes>(
  Object.entries({
    redis: {
      types: ["string", "hash", "list", "set", "zset", "stream", "vectorset", "array"],
      // Redis requires exactly nine characters.
      moduleType: /^[\w-]{9}$/,
      place: { form: /^[\d*]+\//, example: "2/cart:*" },
      hasTtls: true,
    },
    kafka: { types: ["record", "topic"], place: { form: /^(?:topics|\*)\/[^/]+$/, example: "topics/orders" } },
    hdfs: { types: ["file", "directory", "symlink"], place: PATH },
    zookeeper: { types: ["znode", "ephemeral"], place: PATH },
    mongodb: { types: ["document"], place: { form: TABLE, example: "shop/carts" }, hasTtls: true },
    cassandra: { types: ["row", "static columns"], place: { form: TABLE, example: "shop/carts" }, hasTtls: true },
    rabbitmq: {
      types: ["queue", "exchange", "vhost"],
      place: { form: /^(?!(?:queues|exchanges)\/[^/]*$)/, example: "shop/queues/orders" },
    },
    memcached: { types: ["item"], hasTtls: true },
  }),
);

/** The types whose content no run reads, so that they never have fields. */
const WITHOUT_FIELDS: readonly string[] = ["directory", "symlink", "queue", "exchange", "vhost"];

/** Reports what the system of a pattern never has. One that begins with the name of a connection may be of any system. */
export function reportImpossibleLines({ shapes }: Baseline, report: ReportProblem): void {
  for (const [pattern, { types, counts, ttl, fields }] of shapes) {
    const [label = "", rest = ""] = pattern.split(/\/(.*)/s);
    const path = ["changes", pattern];
    if (label.endsWith(":") && rest.startsWith("/"))
      report(path, text("A pattern has no host. Write it as in {0}.", "redis/2/cart:*"), true);
    const system = SYSTEMS.get(label);
    if (!system || !pattern.includes("/")) continue;
    const { place, moduleType } = system;
    if (place && !rest.startsWith("**") && !place.form.test(rest))
      report(path, text("No item can match this pattern. Write it as in {0}.", `${label}/${place.example}`), true);
    const unknown = types?.find((type) => !system.types.includes(type) && !moduleType?.test(type));
    if (unknown !== undefined) report([...path, "type"], suggestName(unknown, system.types));
    if (counts.has("messages") && (label !== "rabbitmq" || /^(?:\/|[^/]*)\/exchanges\//.test(rest)))
      report([...path, "messages"], text("Only the queues and virtual hosts of RabbitMQ count messages."), true);
    if (ttl && !ttl.none && !system.hasTtls)
      report([...path, "ttl"], text("Items of {0} have no time to live. Remove this line.", label), true);
    if (fields?.size && (types ?? system.types).every((type) => WITHOUT_FIELDS.includes(type)))
      report([...path, "fields"], text("A run does not read the fields of these items. Remove them."), true);
  }
}

/**
 * Says which lines a run has items for, but was not compared with.
 * @param regrouped the shapes of the run under the patterns of the baseline
 */
export function listUnusedLines(
  baseline: Baseline,
  run: RunShapes,
  regrouped: ReadonlyMap<string, SeenShape>,
): readonly Text[] {
  const isIgnored = compileIgnored(baseline, run);
  const all = [...run.shapes].filter(([own]) => !isIgnored(own));
  const catchAlls = [...regrouped.keys()].filter((own) => own.includes("*") && isHandWritten(baseline.shapes.get(own)));
  return [...baseline.shapes].flatMap(([pattern, expected]) => {
    const seen = regrouped.get(pattern);
    if (seen) return listUnusedFacts(pattern, expected, seen);
    if (isIgnored(pattern)) return [];
    const [wider] = all.find(([own, shape]) => hidesItems(own, shape, pattern)) ?? [];
    if (wider !== undefined) return describeTooNarrow(pattern, wider);
    const rival = catchAlls.find((other) => takesItems(other, regrouped.get(other), pattern, all));
    return rival === undefined
      ? []
      : text(
          "{0} was not compared, since {1} took its items. Correct its type, or make it more specific.",
          pattern,
          rival,
        );
  });
}

/** An update gives each pattern its type. */
const isHandWritten = (shape: Shape | undefined): boolean => shape !== undefined && !shape.types;

const describeTooNarrow = (name: string, wider: string): Text =>
  text("{0} was not compared, since a run counts it as part of {1}. Write that instead.", name, wider);

/** Whether a run has reduced an item of a pattern to a wider one, as `cart:17` to `cart:*`, or a document to its collection. */
function hidesItems(own: string, { container, changes }: SeenShape, pattern: string): boolean {
  if (changes[0]?.[0]?.name.member !== undefined && pattern.startsWith(`${own}/`)) return true;
  if (own === pattern || !matchesPattern(own, pattern)) return false;
  // The path of a file or znode begins with the slash that its container ends with.
  const isMatch = ({ name: { path } }: Change) =>
    matchesPattern(pattern, container + path) || matchesPattern(pattern, container.slice(0, -1) + path);
  return changes.some((part) => part.some(isMatch));
}

/** Whether a pattern that is not narrower than another has taken that one's items. */
function takesItems(
  rival: string,
  taken: SeenShape | undefined,
  pattern: string,
  all: readonly (readonly [string, SeenShape])[],
): boolean {
  if (matchesPattern(pattern, rival) || !(rival.includes("**") || matchesPattern(rival, pattern))) return false;
  return all.some(([own, { changes }]) => matchesPattern(pattern, own) && taken?.changes.includes(changes[0] ?? []));
}

function listUnusedFacts(pattern: string, expected: Shape, seen: SeenShape): readonly Text[] {
  const listHidden = (fact: "fields" | "consumed", generalize: (name: string) => string) =>
    [...(expected[fact]?.keys() ?? [])].flatMap((name) => {
      const [wider, found] = [generalize(name), seen[fact]];
      return found?.has(wider) && !found.has(name) ? describeTooNarrow(`${pattern} ${fact}.${name}`, wider) : [];
    });
  const lacksTtl = expected.ttl?.none === false && !seen.ttl && seen.counts.has("written");
  return [
    ...(lacksTtl
      ? [text("The ttl of {0} was not compared, since its items have no known time to live.", pattern)]
      : []),
    ...listHidden("fields", generalizePath),
    ...listHidden("consumed", toWildcard),
  ];
}
