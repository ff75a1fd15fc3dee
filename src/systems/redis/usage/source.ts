import { createHash } from "node:crypto";
import { type Address, child } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { ReadSource } from "../../../core/contract/read-source";
import type { UsageEntry, UsageSource, UsageStep } from "../../../core/contract/usage";
import { coverageOf, gap } from "../../../core/coverage";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { literal } from "../../kit/keys/deletion";
import type { Opened, Routed } from "../client/connect";
import { refusalText } from "../client/refusals";
import { FROM_REPLICAS } from "../replicas/origin";
import { pinned, unpinned } from "../replicas/pins";
import type { Reads } from "../replicas/reads";
import { countKeys, readDatabases } from "../tree/databases";
import { KeySummaries } from "../tree/keys";
import { Scan } from "../tree/scanner";
import { type RedisTarget, requireTarget } from "../tree/target";
import { measureKeys } from "./measure";

/** milliseconds per step */
const STEP = 500;

interface Position {
  /** number of servers that have been scanned */
  done: number;
  /** SCAN cursor of the next one */
  at: string;
  /** digest of the slot assignment at the start; empty if slots were moving */
  readonly topology: string;
  /** of the replica that `at` belongs to */
  readonly pin?: string;
}

/** Measures keys by commands that do not count as a use of them. */
export class RedisUsage implements UsageSource {
  private readonly summaries = new KeySummaries();

  constructor(
    private readonly opened: Opened,
    private readonly reads: Reads,
    private readonly delimiter: () => Buffer,
  ) {}

  async measure(address: Address, cursor: string | undefined, signal: AbortSignal): Promise<UsageStep> {
    const { deployment, home } = this.opened;
    const target = requireTarget(address);
    const { db, database, prefix } = resolveScope(target, address, home);
    const position = cursor === undefined ? await this.start(signal) : parseCursor(cursor);
    const nodes = await deployment.nodes(signal);
    const entries: UsageEntry[] = [];
    const counts = { ...this.opened, deployment: this.reads.route("databases") };
    const gaps = cursor === undefined && target.kind === "root" ? [await otherDatabases(counts, signal)] : [];
    let route = this.reads.route("analysis", position.pin);
    let origin: ReadSource | undefined;
    const end = performance.now() + STEP;
    do {
      const node = nodes[position.done];
      if (!node) break;
      const scan = new Scan(
        (command, inner) => route.at(node).scan(nodes.length, db, command, inner),
        prefix && patternFor(prefix),
      );
      const step = await scan.scan(position.at, signal).catch(orFailure(signal));
      if (isFailure(step)) {
        if (nodes.length === 1) throw step;
        gaps.push(gap(text("Keys on {0} are missing. {1}", node.hostPort, step.what)));
        position.at = "0";
      } else {
        const measured = await measureKeys(this.opened, route, this.summaries, db, step.items.map(Buffer.from), signal);
        entries.push(...measured.entries);
        gaps.push(...measured.gaps, step.tooLong && gap(step.tooLong.what));
        position.at = step.cursor;
      }
      origin = route.origin ?? origin;
      if (position.at === "0") {
        position.done++;
        route = this.reads.route("analysis");
      }
    } while (performance.now() < end);
    const { done, at, topology } = position;
    if (done >= nodes.length && (!topology || topology !== (await this.topology(signal))))
      gaps.push(gap(text("Slots moved between nodes during the scan: keys may be missing. Refresh to scan again.")));
    const of = prefix ? undefined : await countKeys(counts, db, signal);
    return {
      top: database,
      delimiter: this.delimiter().toString(),
      entries,
      coverage: { ...coverageOf(entries.length, ...gaps), of },
      ...(done < nodes.length ? { cursor: pinned(`${done} ${at} ${topology}`, route.pin) } : {}),
      // The label of a step stands for the whole analysis.
      ...(origin && { origin: nodes.length > 1 ? FROM_REPLICAS : origin }),
    };
  }

  private async start(signal: AbortSignal): Promise<Position> {
    this.summaries.forgetRefusals();
    return { done: 0, at: "0", topology: await this.topology(signal) };
  }

  private async topology(signal: AbortSignal): Promise<string> {
    const topology = await this.opened.deployment.topology(signal);
    return topology === undefined ? "" : createHash("sha256").update(topology).digest("base64");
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

function parseCursor(cursor: string): Position {
  const { position = "", pin } = unpinned(cursor);
  const [done, at = "0", topology = ""] = position.split(" ");
  return { done: Number(done), at, topology, pin };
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

/** Latin-1 keeps every byte. */
const patternFor = (prefix: Buffer): Buffer => Buffer.from(`${literal(prefix.toString("latin1"))}*`, "latin1");
