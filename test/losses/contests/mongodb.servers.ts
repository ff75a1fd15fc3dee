// @needs own:mongodb @gate @reuse:mongodb

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CreateCollectionOptions, MongoClient } from "mongodb";
import { child, root } from "../../../src/core/address";
import type { MatchTest } from "../../../src/core/contract/match-edits";
import { compileFilter } from "../../../src/features/search/filter";
import { openImportFile } from "../../../src/observer/edits/transfer/import-file";
import { CutProxy } from "../../support/cut-proxy";
import { reuseServer } from "../../support/reused-servers";
import { NEVER } from "../../support/session";
import { describeMongodb } from "../../systems/mongodb/own-server";
import { type Change, type Contest, describeContests, PROFILE, type Target } from "./contest";

/** The name of a command is its first field, after the headers of the message and the document. */
const WRITE = /^.{26}(?:insert|update|delete)\0/s;
const OF_DOCUMENTS = ["sameLength", "beyond4KB", "recreated"] as const;
const IGNORING_CASE = { collation: { locale: "en", strength: 2 } };
const ORDER = { status: "cancelled", city: "lyon", note: "a".repeat(6_000) };

const WRITTEN: Readonly<Record<Change, typeof ORDER>> = {
  sameLength: { ...ORDER, city: "LYON" },
  beyond4KB: { ...ORDER, note: `${ORDER.note.slice(0, -1)}b` },
  recreated: { ...ORDER, note: "again" },
  unmatched: { ...ORDER, status: "paid" },
  added: { ...ORDER, note: "theirs" },
};

type Data = Omit<Target, "plan">;

describeMongodb("edits of MongoDB beside another client", () => {
  let server: Awaited<ReturnType<typeof reuseServer>>;
  let proxy: CutProxy;
  let driver: MongoClient;
  const folder = mkdtempSync(join(tmpdir(), "co-contests-"));

  before(async () => {
    server = await reuseServer("mongodb");
    proxy = await new CutProxy(server.port).start();
    driver = await MongoClient.connect(`mongodb://127.0.0.1:${server.port}`, { serverSelectionTimeoutMS: 600_000 });
  });

  after(async () => {
    await driver?.close();
    await proxy?.stop();
    await server?.stop();
    rmSync(folder, { recursive: true });
  });

  const toCollection = (name: string) => child(root(PROFILE, "mongodb"), "shop", name);

  /** A collection of this name, in which the other client writes the document with the `_id` "O-7". */
  async function createOrder(name: string, options: CreateCollectionOptions = {}, _id = "O-7"): Promise<Data> {
    const orders = await driver.db("shop").createCollection<{ _id: string }>(name, options);
    await orders.insertOne({ _id, ...ORDER });
    return {
      at: child(toCollection(name), _id),
      name: "O-7",
      async change(kind) {
        if (kind === "recreated") await orders.deleteOne({ _id: "O-7" });
        await orders.replaceOne({ _id: "O-7" }, WRITTEN[kind], { upsert: true });
      },
      hasChange: async (kind) =>
        JSON.stringify(await orders.findOne({ _id: "O-7" })) === JSON.stringify({ _id: "O-7", ...WRITTEN[kind] }),
    };
  }

  const inserting = (id: string): Contest => ({
    id,
    changes: ["added"],
    keepsChange: true,
    async prepare(name) {
      const data = await createOrder(name, {}, "O-1");
      const at = id === "cloneDocument" ? data.at : toCollection(name);
      return { ...data, plan: (source) => source.plan(id, [at], { document: '{ _id: "O-7" }' }, NEVER) };
    },
  });

  const deleting = (variant: string, options: CreateCollectionOptions): Contest => ({
    id: "deleteDocument",
    variant,
    changes: OF_DOCUMENTS,
    async prepare(name) {
      const data = await createOrder(name, options);
      return { ...data, plan: (source) => source.plan("deleteDocument", [data.at], {}, NEVER) };
    },
  });

  /** The other client may also write between the search and the plan, and then nothing is left to write later. */
  const deletingMatches = (variant: string, test: MatchTest, isBeforePlan: boolean): Contest => ({
    id: "deleteDocument",
    variant: `of the matches of ${variant}${isBeforePlan ? ", of which one has changed since the search" : ""}`,
    changes: isBeforePlan ? ["unmatched"] : ["unmatched", ...OF_DOCUMENTS],
    async prepare(name) {
      const data = await createOrder(name);
      await driver
        .db("shop")
        .collection<{ _id: string }>(name)
        .insertOne({ _id: "O-8", ...ORDER });
      if (isBeforePlan) await data.change("unmatched");
      const rows = [data.at, child(toCollection(name), "O-8")];
      return {
        ...data,
        ...(isBeforePlan && { change: async () => {} }),
        plan: (source) => (source.ifMatching?.(test) ?? source).plan("deleteDocument", rows, {}, NEVER),
      };
    },
  });

  const saving = (variant: string, options: CreateCollectionOptions): Contest => ({
    id: "save",
    variant,
    changes: OF_DOCUMENTS,
    async prepare(name) {
      const data = await createOrder(name, options);
      return {
        ...data,
        async plan(source, observer) {
          const { bytes } = await observer.read(data.at, { offset: 0, length: 1 << 20 }, NEVER);
          const content = Buffer.from('{ "_id": "O-7", "status": "ours" }');
          return source.write?.(data.at, content, bytes, NEVER) ?? assert.fail("It cannot save.");
        },
      };
    },
  });

  const importing = (variant: string, options: CreateCollectionOptions, storedId = "O-7"): Contest => ({
    id: "import",
    variant,
    changes: storedId === "O-7" ? OF_DOCUMENTS : ["added"],
    keepsChange: storedId !== "O-7",
    async prepare(name) {
      const file = join(folder, name);
      writeFileSync(file, '{"_id":"O-7","status":"ours"}\n');
      const input = await openImportFile(file, NEVER);
      return {
        ...(await createOrder(name, options, storedId)),
        plan: async (source) =>
          source.import?.(toCollection(name), input, { replace: true }, NEVER) ?? assert.fail("It cannot import."),
      };
    },
  });

  const byCondition = { filter: compileFilter({ expression: "value.status = cancelled" }), readsValues: true };
  const byQuery = { filter: compileFilter({}), readsValues: true, statement: '{ status: "cancelled" }' };

  describeContests(
    "mongodb",
    () => ({
      connection: { url: `mongodb://127.0.0.1:${proxy.port}` },
      proxies: [proxy],
      isWrite: (request) => WRITE.test(request.toString("latin1")),
    }),
    [
      ...["insertDocument", "cloneDocument"].map(inserting),
      ...[deleting, saving, importing].flatMap((contest) => [
        contest("of a document", {}),
        contest("in a collection that ignores case", IGNORING_CASE),
      ]),
      importing("of a free _id", {}, "O-1"),
      ...[false, true].flatMap((isBeforePlan) => [
        deletingMatches("a condition", byCondition, isBeforePlan),
        deletingMatches("a query", byQuery, isBeforePlan),
      ]),
    ],
  );
});
