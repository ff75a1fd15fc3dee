import { type Address, child } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { ReadSource } from "../../../core/contract/read-source";
import type { UsageEntry, UsageSource, UsageStep } from "../../../core/contract/usage";
import { coverageOf, gap } from "../../../core/coverage";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { ByteList } from "../../kit/names/byte-list";
import { SLOTS_MOVED } from "../../kit/names/keyspace";
import type { Opened, Routed } from "../client/connect";
import { refusalText } from "../client/refusals";
import { countKeys, readDatabases } from "../keys/databases";
import { KeyWalk, planWalk, toPrefixPattern, type WalkPosition } from "../keys/key-walk";
import { USUAL_COUNT } from "../keys/scan-count";
import { type RedisTarget, requireTarget } from "../keys/target";
import { FROM_REPLICAS } from "../replicas/origin";
import type { Reads, Route } from "../replicas/reads";
import { BulkReader } from "../values/bulk-reader";
import { type Measure, type MeasuredKeys, measureKeys } from "./measure";

/** milliseconds per step */
const STEP = 500;

interface Position {
  readonly walk: WalkPosition;
  /** The replica that the walk's cursor belongs to. */
  readonly pin?: string;
  /** The measures that the server has refused during this analysis. */
  readonly refused?: readonly Measure[];
}

/** Measures keys by commands that do not count as a use of them. */
export class RedisUsage implements UsageSource {
  /** See `BulkReader`. */
  private readonly accepted = new Set<string>();

  constructor(
    private readonly opened: Opened,
    private readonly reads: Reads,
    private readonly delimiter: () => Buffer,
  ) {}

  async measure(address: Address, cursor: string | undefined, signal: AbortSignal): Promise<UsageStep> {
    const { deployment, home } = this.opened;
    const target = requireTarget(address);
    const { db, database, prefix } = resolveScope(target, address, home);
    const position = cursor === undefined ? await this.start(db, signal) : (JSON.parse(cursor) as Position);
    const nodes = await deployment.nodes(signal);
    const entries: UsageEntry[] = [];
    const counts = { ...this.opened, deployment: this.reads.route("databases") };
    const gaps = cursor === undefined && target.kind === "root" ? [await otherDatabases(counts, signal)] : [];
    let route = this.reads.route("analysis", position.pin);
    let origin: ReadSource | undefined;
    const refused = new Set(position.refused);
    const end = performance.now() + STEP;
    const walk = new KeyWalk(deployment, position.walk, {
      maxNames: USUAL_COUNT,
      pattern: prefix && toPrefixPattern(prefix),
      send: (part, command, inner) => route.at(part.node).scan(part.nodes, db, command, inner),
    });
    do {
      const step = await walk.scan(signal).catch(orFailure(signal));
      if (isFailure(step)) {
        if (nodes.length === 1) throw step;
        gaps.push(gap(text("Keys on {0} are missing. {1}", walk.hostPort, step.what)));
      } else {
        const measured = await this.measurePage(walk, route, step.items, refused, signal);
        entries.push(...measured.entries);
        gaps.push(...measured.gaps, step.tooLong && gap(step.tooLong.what));
      }
      origin = route.origin ?? origin;
      if (isFailure(step) || walk.isPartListed) {
        walk.nextPart();
        route = this.reads.route("analysis");
      }
    } while (!walk.isDone && performance.now() < end);
    if (walk.isDone && (await walk.hasMoved(signal))) gaps.push(SLOTS_MOVED);
    const of = prefix ? undefined : await countKeys(counts, db, signal);
    return {
      top: database,
      delimiter: this.delimiter().toString(),
      entries,
      coverage: { ...coverageOf(entries.length, ...gaps), of },
      ...(!walk.isDone && {
        cursor: JSON.stringify({ walk: walk.position, pin: route.pin, refused: [...refused] } satisfies Position),
      }),
      // The label of a step stands for the whole analysis.
      ...(origin && { origin: nodes.length > 1 ? FROM_REPLICAS : origin }),
    };
  }

  /** In a cluster, a node that fails costs only the keys of this page. */
  private async measurePage(
    walk: KeyWalk,
    route: Route,
    keys: ByteList,
    refused: Set<Measure>,
    signal: AbortSignal,
  ): Promise<MeasuredKeys> {
    try {
      const { db, node: primary, nodes } = await walk.findPart(signal);
      const node = route.at(primary);
      // A route to replicas divides the timeout itself, so that another replica can take over.
      return await primary.among(node === primary ? nodes : 1, signal, (inner) =>
        measureKeys(this.opened, route, new BulkReader(route, node, db, this.accepted, inner), keys, refused),
      );
    } catch (error) {
      if (route.mode !== "cluster") throw error;
      return { entries: [], gaps: [gap(orFailure(signal)(error).what, { count: keys.length, unit: "keys" })] };
    }
  }

  private async start(db: number, signal: AbortSignal): Promise<Position> {
    this.accepted.clear();
    return { walk: await planWalk(this.opened.deployment, [db], signal) };
  }
}

/** What the analysis of a connection leaves out: it covers the database of the URL. */
async function otherDatabases(opened: Routed, signal: AbortSignal): Promise<Gap | undefined> {
  const { home } = opened;
  const databases = await readDatabases(opened, signal);
  if (isFailure(databases)) {
    const why = refusalText("INFO", databases);
    return gap(text("Only {0} was analyzed. Other databases may hold keys, too: {1}.", `db${home}`, why));
  }
  const others = [...databases.facts].filter(([db, { keys }]) => db !== home && keys > 0);
  if (!others.length) return undefined;
  const names = others.map(([db]) => `db${db}`).join(", ");
  return gap(text("Only {0} was analyzed. For the rest, run “Analyze Keys…” on {1}.", `db${home}`, names), {
    count: others.reduce((sum, [, { keys }]) => sum + keys, 0),
    unit: "keys",
  });
}

function resolveScope(target: RedisTarget, address: Address, home: number) {
  switch (target.kind) {
    case "root":
      return { db: home, database: child(address, `${home}`), prefix: undefined };
    case "database":
      return { ...target, prefix: undefined };
    case "namespace":
      return target;
    case "key":
      throw new Failure({ code: "invalid", what: text("Only databases and prefixes can be analyzed.") });
  }
}
