import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Values } from "../../../src/core/contract/system";
import { LIBS } from "../folders";
import { daemonsIn, freePort, kill, stop } from "../process";
import type { KafkaServer } from "../shared";

/**
 * A real server beside Redis, Kafka and HDFS. `npm start -- --with <id>` adds it to the local cluster; tests start one of
 * their own with `startOwn`.
 */
export interface Neighbour {
  /** of its system, as in a profile */
  readonly id: string;
  readonly title: string;
  /** the port that tutorials expect */
  readonly port: number;
  /**
   * Starts it on 127.0.0.1, or finds the one that runs in `dir`, and resolves when it answers. Each of its processes has a
   * pid file in `dir` (see `launch`). Throws an error that says how to install a program that is missing.
   */
  start(place: Place): Promise<void>;
  /** true: its data end with it */
  readonly forgets?: boolean;
  /** Writes its part of the example shop. Called once for a folder, or at each start of one that forgets. */
  fill(place: Place): Promise<void>;
  /** Starts the shop's programs that work with it, with pid files in `<dir>/living`: they end before the server does. */
  live?(place: Place): Promise<void>;
  /** The connection of the profile “local”, without its system. */
  connection(port: number): Values;
}

export interface Place {
  /** downloaded jars and programs, kept between runs: `.local/lib` */
  readonly libs: string;
  /** data, logs and pid files; data are kept between runs */
  readonly dir: string;
  readonly port: number;
  /** Waits for the Kafka of the same cluster. */
  readonly kafka?: () => Promise<KafkaServer>;
  readonly log?: (line: string) => void;
}

export interface OwnNeighbour extends Place {
  /** Ends it and removes its data. */
  stop(): Promise<void>;
}

/** Starts a server for one test file, on a free port. */
export async function startOwn(neighbour: Pick<Neighbour, "id" | "start">): Promise<OwnNeighbour> {
  const dir = mkdtempSync(join(tmpdir(), `observer-${neighbour.id}-`));
  const place = { libs: LIBS, dir, port: await freePort() };
  const end = async () => {
    // A clean shutdown takes seconds, and only saves data that are removed anyway.
    for (const folder of [join(dir, "living"), dir]) await Promise.all(daemonsIn(folder).map(kill));
    rmSync(dir, { recursive: true, force: true });
  };
  try {
    await neighbour.start(place);
    return { ...place, stop: end };
  } catch (error) {
    await end();
    throw error;
  }
}

/** Ends all processes of a neighbour. Its data stay. */
export async function stopIn(dir: string): Promise<void> {
  for (const folder of [join(dir, "living"), dir]) await Promise.all(daemonsIn(folder).map((daemon) => stop(daemon)));
}
