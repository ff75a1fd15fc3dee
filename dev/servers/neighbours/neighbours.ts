import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chosenPort, portProblem } from "../ports";
import { daemonsIn, isListening } from "../process";
import type { NeighbourConnection } from "../shared";
import { cassandra } from "./cassandra";
import { connect } from "./connect";
import { memcached } from "./memcached";
import { mongodb } from "./mongodb";
import { type Neighbour, type Place, stopIn } from "./neighbour";
import { rabbitmq } from "./rabbitmq";
import { spark } from "./spark";
import { zookeeper } from "./zookeeper";

/** The other systems. A new one is a file and a line here. */
export const NEIGHBOURS: readonly Neighbour[] = [rabbitmq, memcached, mongodb, cassandra, zookeeper];

/** What `--with` knows. */
const CHOICES = [...NEIGHBOURS, connect, spark];

/** The neighbours that an option names: `zookeeper,rabbitmq`, or `all`. Throws if there is none of this name. */
export function chosenNeighbours(names: string): readonly Neighbour[] {
  if (names === "all") return CHOICES;
  return names.split(",").map((name) => {
    const found = CHOICES.find(({ id }) => id === name.trim().toLowerCase());
    if (found) return found;
    const known = CHOICES.map(({ id }) => id).join(", ");
    throw new Error(`--with ${name}: there is no such server. There are ${known}, and all.`);
  });
}

/**
 * Starts neighbours at the same time and writes their examples. One that cannot start is reported through `progress`, and
 * the others go on.
 * @param cluster the folder of the cluster
 */
export async function startNeighbours(
  neighbours: readonly Neighbour[],
  {
    cluster,
    libs,
    kafka,
    progress,
  }: Pick<Place, "libs" | "kafka"> & { cluster: string; progress: (line: string) => void },
): Promise<readonly NeighbourConnection[]> {
  const started = neighbours.map(async (neighbour) => {
    const { id, title } = neighbour;
    const log = (line: string) => progress(`${title}: ${line}`);
    const dir = folderOf(cluster, neighbour);
    const began = Date.now();
    try {
      const place = { libs, dir, port: await portOf(neighbour, dir), kafka, log };
      const isNew = daemonsIn(dir).length === 0;
      await neighbour.start(place);
      writeFileSync(join(dir, PORT), `${place.port}\n`);
      if (isNew || !neighbour.forgets) await fillOnce(neighbour, place);
      await neighbour.live?.(place);
      log(`ready on localhost:${place.port} (${((Date.now() - began) / 1_000).toFixed(1)} s)`);
      return [{ system: id, ...neighbour.connection(place.port) }];
    } catch (error) {
      log(`not started. ${error instanceof Error ? error.message : error}`);
      return [];
    }
  });
  return (await Promise.all(started)).flat();
}

/**
 * Ends the neighbours of a cluster, whoever started them, and returns which were running. Their data stay.
 * @param titles only these
 */
export async function stopNeighbours(cluster: string, titles?: readonly string[]): Promise<readonly string[]> {
  const found = runningNeighbours(cluster).filter(({ title }) => !titles || titles.includes(title));
  await Promise.all(found.map((neighbour) => stopIn(folderOf(cluster, neighbour))));
  return found.map(({ title }) => title);
}

export const runningNeighbours = (cluster: string): readonly Neighbour[] =>
  CHOICES.filter((neighbour) => daemonsIn(folderOf(cluster, neighbour)).length > 0);

export async function neighbourStatus(cluster: string) {
  return Promise.all(
    runningNeighbours(cluster).map(async (neighbour) => {
      const dir = folderOf(cluster, neighbour);
      const port = knownPort(dir);
      const pids = daemonsIn(dir).map(({ pid }) => pid);
      return { name: neighbour.title, pids, port, answers: port !== undefined && (await isListening(port)) };
    }),
  );
}

const folderOf = (cluster: string, { id }: Neighbour): string => join(cluster, id);

/** the file with the port of a server that runs */
const PORT = "port";

function knownPort(dir: string): number | undefined {
  const file = join(dir, PORT);
  return existsSync(file) ? Number(readFileSync(file, "utf8")) : undefined;
}

/** A running server keeps its port. Throws if that of another one is not free. */
async function portOf({ id, title, port }: Neighbour, dir: string): Promise<number> {
  const known = daemonsIn(dir).length ? knownPort(dir) : undefined;
  if (known) return known;
  const variable = `CLUSTER_OBSERVER_${id.toUpperCase()}_PORT`;
  const chosen = chosenPort({ port, variable });
  const problem = await portProblem(title, chosen, variable);
  if (problem) throw new Error(problem);
  return chosen;
}

async function fillOnce(neighbour: Neighbour, place: Place): Promise<void> {
  const done = join(place.dir, "examples-are-in");
  if (existsSync(done) && !neighbour.forgets) return;
  await neighbour.fill(place);
  writeFileSync(done, `${new Date().toISOString()}\n`);
}
