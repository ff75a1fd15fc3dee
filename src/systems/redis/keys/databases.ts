import type { Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { type Failure, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Command } from "../allowed";
import type { Routed } from "../client/connect";
import type { KeyAccess } from "../client/deployment";
import { isRefusal, refusalText } from "../client/refusals";
import { infoIn, numberIn, type Reply } from "../client/replies";
import type { RedisTarget } from "./target";

export interface DatabaseFacts {
  readonly keys: number;
  readonly expires: number;
  /** milliseconds */
  readonly averageTtl: number | undefined;
}

export interface Databases {
  readonly facts: ReadonlyMap<number, DatabaseFacts>;
  /** number of nodes that did not answer, so that their keys are not counted */
  readonly missing: number;
  /** one for each of those nodes */
  readonly failures: readonly Failure[];
}

/** The databases with keys, over all nodes; or the refusal of INFO. */
export async function readDatabases({ deployment, home }: Routed, signal: AbortSignal): Promise<Databases | Failure> {
  const told = await askNodes(deployment, home, ["INFO", "keyspace"], signal);
  if (isFailure(told)) return told;
  const databases = new Map<number, DatabaseFacts>();
  for (const info of told.replies) {
    for (const [db, facts] of parseKeyspace(info)) {
      const before = databases.get(db);
      databases.set(db, {
        keys: (before?.keys ?? 0) + facts.keys,
        expires: (before?.expires ?? 0) + facts.expires,
        // The average over several nodes is left out, since their weights are unknown.
        averageTtl: before ? undefined : facts.averageTtl,
      });
    }
  }
  return { facts: databases, missing: told.missing, failures: told.failures };
}

/** Parses the response of `INFO keyspace`, which has a line for each database with keys: `db0:keys=3,expires=1,avg_ttl=2500`. */
export function parseKeyspace(info: Reply): ReadonlyMap<number, DatabaseFacts> {
  const databases = new Map<number, DatabaseFacts>();
  for (const [name, line] of infoIn(info)) {
    const number = /^db(\d+)$/.exec(name)?.[1];
    if (number === undefined) continue;
    const facts = new Map([...line.matchAll(/(\w+)=(\d+)/g)].map(([, name = "", value]) => [name, Number(value)]));
    const [keys = 0, expires = 0, averageTtl] = ["keys", "expires", "avg_ttl"].map((fact) => facts.get(fact));
    databases.set(Number(number), { keys, expires, averageTtl });
  }
  return databases;
}

/**
 * The number of keys in one database, over all nodes; undefined if DBSIZE is refused, or if a node is
 * missing.
 */
export async function countKeys({ deployment }: Routed, db: number, signal: AbortSignal): Promise<number | undefined> {
  const told = await askNodes(deployment, db, ["DBSIZE"], signal);
  if (isFailure(told) || told.missing) return undefined;
  return told.replies.map(numberIn).reduce((sum, keys) => sum + keys, 0);
}

/** Asks every node; returns the failure if the command is refused. Rejects if no node answers. */
export async function askNodes(
  deployment: KeyAccess,
  db: number,
  command: Command,
  signal: AbortSignal,
): Promise<({ readonly replies: readonly Reply[] } & Omit<Databases, "facts">) | Failure> {
  const nodes = await deployment.nodes(signal);
  const outcomes = await Promise.all(
    nodes.map((node) => node.callAmong(nodes.length, db, command, signal).catch(orFailure(signal))),
  );
  const failures = outcomes.filter((outcome) => isFailure(outcome));
  const refusal = failures.find(isRefusal);
  if (refusal) return refusal;
  const replies = outcomes.filter((outcome): outcome is Reply => !isFailure(outcome));
  if (!replies.length && failures[0]) throw failures[0];
  return { replies, missing: failures.length, failures };
}

export const unlessRefused = (databases: Databases | Failure): Databases | undefined =>
  isFailure(databases) ? undefined : databases;

/** Number of databases that a server has by default. */
const USUAL_DATABASES = 16;

/** The databases that may have keys of a target. If INFO is refused, they are guessed, and some may not exist. */
export async function findUsedDatabases(
  opened: Routed,
  target: RedisTarget,
  signal: AbortSignal,
): Promise<{ readonly databases: readonly number[]; readonly gaps: readonly Gap[] }> {
  if (target.kind !== "root") return { databases: [target.db], gaps: [] };
  const known = await readDatabases(opened, signal);
  const usual = opened.deployment.mode === "cluster" ? [0] : new Array(USUAL_DATABASES).keys();
  return {
    databases: [opened.home, ...(isFailure(known) ? usual : known.facts.keys())].sort((a, b) => a - b),
    gaps: isFailure(known) ? [gap(text("Other databases may hold keys, too: {0}.", refusalText("INFO", known)))] : [],
  };
}
