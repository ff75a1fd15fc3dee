import { setTimeout as sleep } from "node:timers/promises";
import { mongodbProblem, startMongodb, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { isTrue, valueAt } from "../../../src/systems/mongodb/bson/elements";

/** Calls `suite` if a MongoDB can be started here; otherwise the suite is skipped and says why. */
export function describeMongodb(title: string, suite: (this: Mocha.Suite) => void): void {
  const problem = mongodbProblem();
  if (problem)
    describe.skip(`${title} (${problem})`, suite); // no mongod, and no conda to install one
  else describe(title, suite);
}

/** Options of a member of a replica set. When it ends, it does not wait for clients to find another one. */
export const memberOf = (name: string) => [
  ...["--replSet", name, "--oplogSize", "64"],
  ...["--setParameter", "shutdownTimeoutMillisForSignaledShutdown=0"],
];
export const MEMBER = memberOf("rs0");

/** Starts a replica set with one member. */
export const startReplicaSet = (...args: readonly string[]) => startNamedSet("rs0", ...args);

export async function startNamedSet(name: string, ...args: readonly string[]): Promise<OwnNeighbour> {
  const server = await startOwn({
    id: "mongodb",
    start: (place) => startMongodb(place, [...memberOf(name), ...args]),
  });
  const members = [{ _id: 0, host: `127.0.0.1:${server.port}` }];
  await tellMongodb(server.port, "admin", { replSetInitiate: { _id: name, members } });
  for (;;) {
    const [hello] = await tellMongodb(server.port, "admin", { hello: 1 });
    if (isTrue(valueAt(hello, "isWritablePrimary"))) return server;
    await sleep(50);
  }
}
