import { once } from "node:events";
import { connect } from "node:net";
import { dirname, join } from "node:path";
import { onPath } from "../../../scripts/programs.mjs";
import { isTrue, valueAt } from "../../../src/systems/mongodb/bson/elements";
import { formatJson } from "../../../src/systems/mongodb/bson/json";
import type { Fields } from "../../../src/systems/mongodb/bson/write";
import { Driver, type DriverOptions } from "../../../src/systems/mongodb/client/driver";
import { condaCommand, fetchFromConda } from "../conda";
import { isListening, launch, running, waitUntil } from "../process";
import { shopCommands } from "./mongodb-shop";
import type { Neighbour, Place } from "./neighbour";

const NAME = "mongod";

/** The client that tests and benchmarks compare with. */
export const PYMONGO = { folder: "python-pymongo-4.20.3", packages: ["pymongo==4.20.3"] };

export const mongodb: Neighbour = {
  id: "mongodb",
  title: "MongoDB",
  port: 27017,
  start: (place) => startMongodb(place),
  async fill({ port }) {
    await tellMongodb(port, "shop", ...shopCommands(Date.now()));
  },
  connection: (port) => ({ url: `mongodb://localhost:${port}` }),
};

/** Why no MongoDB can be started here; undefined if one can. */
export const mongodbProblem = (): string | undefined =>
  onPath(NAME) || condaCommand()
    ? undefined
    : "mongod is missing. Anywhere: install micromamba or conda, which gets it from conda-forge. macOS: brew tap mongodb/brew && brew install mongodb-community. Debian: the packages of mongodb.org.";

/**
 * @param args further options of the server: `["--replSet", "rs0"]`
 * @param version the one to install where there is no mongod on the PATH
 */
export async function startMongodb(place: Place, args: readonly string[] = [], version = "8.0"): Promise<void> {
  const { dir, port, libs } = place;
  const known = running(NAME, dir);
  const problem = mongodbProblem();
  if (!known && problem) throw new Error(problem);
  const daemon =
    known ??
    (await launch({ name: NAME, dir, command: await program(libs, version), args: [...options(place), ...args] }));
  await waitUntil(daemon, () => isListening(port));
}

/** @param configServers `name/host:port` */
export async function startMongos({ dir, port, libs }: Place, configServers: string): Promise<void> {
  const command = join(dirname(await program(libs, "8.0")), "mongos");
  const args = [
    ...["--configdb", configServers, "--port", `${port}`, "--bind_ip", "127.0.0.1", "--nounixsocket"],
    ...["--setParameter", "mongosShutdownTimeoutMillisForSignaledShutdown=0"],
  ];
  await waitUntil(await launch({ name: "mongos", dir, command, args }), () => isListening(port));
}

const options = ({ dir, port }: Place): readonly string[] => [
  ...["--dbpath", dir, "--port", `${port}`, "--bind_ip", "127.0.0.1", "--nounixsocket"],
  // By default, it would take half of the machine's memory.
  ...["--wiredTigerCacheSizeGB", "0.25"],
];

const program = async (libs: string, version: string): Promise<string> =>
  (version === "8.0" && onPath(NAME)) || join(await fetchFromConda(libs, { name: "mongodb", version }), "bin", NAME);

/** Plain TCP, for a driver outside of a session. */
export const DIRECT: Pick<DriverOptions, "dial" | "timeout"> = {
  timeout: () => 60_000,
  async dial({ host, port }, signal) {
    const socket = connect({ host, port, signal });
    await once(socket, "connect");
    return socket;
  },
};

/** Runs any command, as a client of the server would. Rejects if the server refuses it. */
export async function tellMongodb(
  port: number,
  db: string,
  ...commands: readonly Fields[]
): Promise<readonly Buffer[]> {
  const { signal } = new AbortController();
  const driver = new Driver({ host: "127.0.0.1", port }, { ...DIRECT, permit: () => "test" });
  try {
    await driver.connect(signal);
    const answers: Buffer[] = [];
    for (const fields of commands) answers.push(await driver.send(Buffer.from(db), fields, signal));
    const refused = answers.find((answer) => !isTrue(valueAt(answer, "ok")) || valueAt(answer, "writeErrors"));
    if (refused) throw new Error(formatJson(refused));
    return answers;
  } finally {
    driver.close();
  }
}
