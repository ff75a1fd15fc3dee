// @needs own:zookeeper @gate

import assert from "node:assert/strict";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { zookeeper } from "../../../dev/servers/neighbours/zookeeper";
import { child, root } from "../../../src/core/address";
import { CutProxy } from "../../support/cut-proxy";
import { NEVER } from "../../support/session";
import { zkCli } from "../../systems/zookeeper/tools";
import { type Change, type Contest, describeContests, PROFILE, type Target } from "./contest";

const TOP = root(PROFILE, "zookeeper");
/** The types of create, delete and setData. A request has its length and its number before the type. */
const WRITES = [1, 2, 5];
const OLD = "a".repeat(6_000);
const OURS = Buffer.from("ours");
const WRITTEN: Partial<Record<Change, string>> = {
  sameLength: `b${OLD.slice(1)}`,
  beyond4KB: `${OLD.slice(1)}b`,
  recreated: "again",
};
/** A znode that is created again has the version 0 again, so the server's own comparison misses it. */
const OF_DATA = ["recreated", "sameLength", "beyond4KB"] as const;

describe("edits of ZooKeeper beside another client", () => {
  let server: OwnNeighbour;
  let proxy: CutProxy;
  const holds = async (path: string, data: string) => (await zkCli(server, `get ${path}`)).split("\n").includes(data);

  before(async () => {
    server = await startOwn(zookeeper);
    proxy = await new CutProxy(server.port).start();
  });

  after(async () => {
    await proxy?.stop();
    await server?.stop();
  });

  /** @param below the path of the znode that the other client changes, below the target */
  async function createZnode(name: string, below = ""): Promise<Omit<Target, "plan">> {
    const path = `/${name}${below}`;
    await zkCli(server, ...(below ? [`create /${name}`] : []), `create ${path} ${OLD}`);
    return {
      at: child(TOP, name),
      name,
      change(kind) {
        if (kind === "added") return zkCli(server, `create ${path}/new theirs`);
        if (kind === "recreated") return zkCli(server, `delete ${path}`, `create ${path} ${WRITTEN[kind]}`);
        return zkCli(server, `set ${path} ${WRITTEN[kind]}`);
      },
      hasChange: (kind) => (kind === "added" ? holds(`${path}/new`, "theirs") : holds(path, WRITTEN[kind] ?? "")),
    };
  }

  const edit = (
    id: string,
    changes: Contest["changes"],
    plan: (target: Omit<Target, "plan">) => Target["plan"],
    below?: string,
  ): Contest => ({
    id,
    changes,
    async prepare(name) {
      const target = await createZnode(name, below);
      return { ...target, plan: plan(target) };
    },
  });

  describeContests(
    "zookeeper",
    () => ({
      connection: { servers: [`127.0.0.1:${proxy.port}`] },
      proxies: [proxy],
      isWrite: (request) =>
        request.length > 12 && request.readInt32BE(4) > 0 && WRITES.includes(request.readInt32BE(8)),
    }),
    [
      {
        id: "create",
        changes: ["added"],
        prepare: async (name) => ({
          at: TOP,
          name,
          plan: (source) => source.plan("create", [TOP], { name, data: OURS }, NEVER),
          change: () => zkCli(server, `create /${name} theirs`),
          hasChange: () => holds(`/${name}`, "theirs"),
        }),
      },
      edit(
        "replaceValue",
        OF_DATA,
        ({ at }) =>
          (source) =>
            source.plan("replaceValue", [at], { data: OURS }, NEVER),
      ),
      edit(
        "save",
        OF_DATA,
        ({ at }) =>
          (source) =>
            source.write?.(at, OURS, Buffer.from(OLD), NEVER) ?? assert.fail(),
      ),
      edit(
        "delete",
        [...OF_DATA, "added"],
        ({ at }) =>
          (source) =>
            source.plan("delete", [at], {}, NEVER),
        "/child",
      ),
    ],
  );
});
