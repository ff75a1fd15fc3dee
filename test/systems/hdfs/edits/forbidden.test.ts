import assert from "node:assert/strict";
import * as fc from "fast-check";
import { allowDownloads, allowEdits, allowed, allowLooking, type Permit } from "../../../../src/systems/hdfs/allowed";
import { startCall } from "../../../../src/systems/hdfs/client/call";
import { Client } from "../../../../src/systems/hdfs/client/client";
import { NameNodes } from "../../../../src/systems/hdfs/client/namenodes";
import { Transport } from "../../../../src/systems/hdfs/client/transport";
import { buildBody } from "../../../../src/systems/hdfs/client/upload-body";
import { EDITS_OF_HDFS } from "../../../../src/systems/hdfs/edits/list";
import { withEditContext } from "../../../../src/systems/hdfs/edits/source";
import { hdfs } from "../../../../src/systems/hdfs/system";
import { NEVER, sessionContext } from "../../../support/session";
import { startFake } from "../fake";
import { at } from "../opened";
import { openedToEdit } from "./editing";

const [looking = [], downloads = [], edits = []] = allowed.map(({ names }) => [...names]);
const changes = edits.filter((request) => !request.startsWith("GET "));

describe("what an edit of HDFS may send", () => {
  it("is a list that no other transport has", async () => {
    assert.ok(changes.length > 0);
    for (const request of changes) {
      assert.doesNotThrow(() => allowEdits(request));
      for (const permit of [allowLooking, allowDownloads]) assert.throws(() => permit(request), { code: "forbidden" });
    }
    for (const request of edits) assert.throws(() => allowLooking(request), { code: "forbidden" });
    for (const request of downloads) assert.doesNotThrow(() => allowDownloads(request));
    const known = new Set([...looking, ...edits].map((request) => request.split(" ")[1]));
    await fc.assert(
      fc.property(
        fc.constantFrom("GET", "PUT", "POST", "DELETE", "PATCH", "constructor"),
        fc.string(),
        (method, operation) => {
          fc.pre(!known.has(operation));
          assert.throws(() => allowEdits(`${method} ${operation}`), { code: "forbidden" });
        },
      ),
    );
    for (const operation of ["SETQUOTA", "CREATESNAPSHOT", "TRUNCATE", "CONCAT", "REMOVEXATTR", "SETTIMES"])
      for (const method of ["PUT", "POST"])
        assert.throws(() => allowEdits(`${method} ${operation}`), { code: "forbidden" });
  });

  it("has no option of fsck that moves or deletes files", async () => {
    const fake = await startFake();
    const { hostname: host, port } = new URL(fake.url);
    const origin = { protocol: "http:", host, port: Number(port) } as const;
    const transport = new Transport({}, sessionContext(), allowEdits);
    try {
      for (const query of ["path=/&delete=1", "move&path=/", "path=/a?b&delete=1"]) {
        const request = {
          operation: "FSCK",
          method: "GET",
          origin,
          role: "NameNode",
          target: `/fsck?${query}`,
        } as const;
        await assert.rejects(
          transport.send(request, startCall(60_000, NEVER), async () => true),
          { code: "forbidden" },
        );
      }
    } finally {
      transport.close();
      await fake.close();
    }
  });

  it("never reaches the socket where the profile observes, whoever asks", async () => {
    const fake = await startFake();
    const { hostname: host, port } = new URL(fake.url);
    const origin = { protocol: "http:", host, port: Number(port), prefix: "" } as const;
    const transport = (permit: Permit) => new Transport({}, sessionContext(), permit);
    const client = new Client(transport(allowLooking), new NameNodes([origin]), { authorize: async () => ({}) });
    const options = {
      client,
      access: "observe",
      timeout: () => 60_000,
      transport,
      forget: () => {},
    } as const;
    for (const reads of [false, true])
      await withEditContext(options, { reads }, NEVER, async (context) => {
        for (const [method = "", operation = ""] of changes.map((request) => request.split(" "))) {
          const call = startCall(2_000, NEVER);
          const asked = context.client.ask({ method, operation, path: ["x"] }, call, async () => true);
          await assert.rejects(asked, { code: "forbidden" }, operation);
          const body = buildBody(
            1,
            async function* () {
              yield Buffer.from("x");
            },
            () => {},
          );
          const request = {
            operation: "OPEN",
            method,
            origin,
            role: "DataNode",
            target: `/f?op=${operation}`,
            body,
          } as const;
          await assert.rejects(
            context.client.transport.send(request, call, async () => true),
            { code: "forbidden" },
          );
          const hidden = { ...request, method: "GET", operation: "OPEN" };
          await assert.rejects(
            context.client.transport.send(hidden, call, async () => true),
            { code: "forbidden" },
          );
        }
      });
    client.transport.close();
    const session = await openedToEdit({ url: fake.url }, 2_000, "observe");
    for (const { id, reads } of EDITS_OF_HDFS.filter(({ reads }) => !reads)) {
      assert.ok(!reads);
      await assert.rejects(session.edits?.form(id, [at("f")], NEVER) ?? Promise.resolve(), { code: "forbidden" });
      const plan = session.edits?.plan(id, [at("f")], {}, NEVER) ?? Promise.resolve();
      await assert.rejects(plan, { code: "forbidden" });
    }
    await session.close();
    assert.deepEqual([...new Set(fake.asked.map((line) => line.split(" ")[0]))], ["GET"]);
    await fake.close();
  });

  it("is asked for by names that are known before a client is loaded", async () => {
    assert.ok(hdfs.edits === EDITS_OF_HDFS);
    const ids = EDITS_OF_HDFS.map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
  });
});
