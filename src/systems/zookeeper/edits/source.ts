import type { ValueDecoder } from "../../../core/contract/decoding";
import type { EditSource } from "../../../core/contract/edit";
import type { Access } from "../../../core/contract/system";
import { editSource } from "../../kit/edits";
import type { Client } from "../client/client";
import { sync } from "../client/requests";
import type { ZnodeEditKind } from "./context";
import { creation } from "./create";
import { deletion } from "./delete";
import { EDITS_OF_ZOOKEEPER } from "./list";
import { dataSetting, savePlan } from "./set-data";

export const KINDS: Readonly<Record<string, ZnodeEditKind>> = {
  create: creation,
  setData: dataSetting,
  replaceValue: dataSetting,
  delete: deletion,
};

/** Planning uses the session of the connection; applying opens another one, the only one that may send changes. */
export const zooKeeperEdits = (client: Client, access: Access, decoder?: ValueDecoder): EditSource =>
  editSource({
    system: "ZooKeeper",
    access,
    decoder,
    edits: EDITS_OF_ZOOKEEPER,
    kinds: KINDS,
    async withContext({ step }, signal, run) {
      if (step === "plan" || access !== "edit") return run({ client, signal });
      const changing = client.forEdits();
      try {
        // Whatever fails before there is a session has changed nothing.
        // A follower must also catch up, since it answers the last comparison itself.
        await changing.one(sync, signal);
        return await run({ client: changing, signal });
      } finally {
        await changing.close();
      }
    },
    save: savePlan,
  });
