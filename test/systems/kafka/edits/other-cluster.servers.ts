// @needs kafka own:kafka

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { freePort } from "../../../../dev/servers/process";
import { servers } from "../../../../dev/servers/shared";
import { ServerChanged } from "../../../../src/core/edits/server-changed";
import { isFailure } from "../../../../src/core/failure";
import { at } from "../opened";
import { Tools } from "../tools";
import { apply, Editor, toExport } from "./editor";

const NAME = "edits-other-cluster";

for (const hasSameId of [false, true])
  describe(`a plan after its port leads to a cluster with ${hasSameId ? "the same" : "another"} ID`, () => {
    const dir = mkdtempSync(join(tmpdir(), "kafka-other-"));
    const first = new Tools(servers().kafka);
    const sockets = new Set<Socket>();
    let second: Tools;
    let target = first;
    const tunnel = createServer((client) => {
      const server = connect(Number(target.bootstrap.split(":")[1]), "127.0.0.1");
      for (const socket of [client, server]) sockets.add(socket.on("error", () => {}));
      client.pipe(server).pipe(client);
    });
    const cut = () => {
      for (const socket of sockets) socket.destroy();
    };

    before(async () => {
      const admin = first.client.admin();
      const { clusterId } = await admin.describeCluster().finally(() => admin.disconnect());
      if (hasSameId) writeFileSync(join(dir, "cluster.id"), clusterId);
      const ports = { port: await freePort(), controllerPort: await freePort() };
      second = new Tools(await startKafka({ libs: ".local/lib", dir, ...ports }));
      for (const tools of [first, second]) {
        await tools.createTopics({ topic: NAME, numPartitions: 1 });
        await tools.produce(NAME, [{ value: "a" }, { value: "b" }]);
        await tools.commit(NAME, NAME, [1]);
      }
      await once(tunnel.listen(0, "127.0.0.1"), "listening");
    });

    after(async () => {
      cut();
      tunnel.close();
      await stopKafka(dir);
      rmSync(dir, { recursive: true, force: true });
      const admin = first.client.admin();
      await admin.deleteGroups([NAME]).finally(() => admin.disconnect());
      await first.cleanUp();
    });

    async function readState({ client }: Tools) {
      const admin = client.admin();
      const read = [admin.fetchTopicOffsets(NAME), admin.fetchOffsets({ groupId: NAME })];
      return Promise.all(read).finally(() => admin.disconnect());
    }

    for (const keepsConnections of [false, true])
      it(`writes nothing if the old connections ${keepsConnections ? "still lead to the first" : "are cut"}`, async () => {
        const address = `127.0.0.1:${(tunnel.address() as AddressInfo).port}`;
        const hostMap = { [first.bootstrap]: address, [second.bootstrap]: address };
        const [topic, group] = [at("topics", NAME), at("groups", NAME)];
        const before = await readState(second);
        for (const plan of [
          (editor: Editor) => editor.plan("resetOffsets", group, { to: "latest" }),
          (editor: Editor) => editor.plan("skipRecord", group),
          (editor: Editor) => editor.plan("deleteGroup", group),
          (editor: Editor) => editor.plan("produce", topic, { value: "c" }),
          (editor: Editor) => editor.planImport(toExport([{ value: "c" }]), NAME),
          (editor: Editor) => editor.plan("changeConfig", topic, { setting: "flush.ms", "flush.ms": "6000" }),
          (editor: Editor) => editor.plan("addPartitions", topic, { total: "2" }),
          (editor: Editor) => editor.plan("deleteRecords", topic, { before: "end" }),
          (editor: Editor) => editor.plan("deleteTopic", topic),
        ]) {
          target = first;
          const editor = await Editor.open({ brokers: [address], hostMap });
          try {
            const made = await plan(editor);
            target = second;
            if (!keepsConnections) cut();
            const failure = await apply(made).then(
              ({ done, failed }) => (done.length ? undefined : failed[0]),
              (error: unknown) => error,
            );
            assert.ok(isFailure(failure) && failure.code === "changed", `${plan}: ${failure}`);
            if (!hasSameId && !keepsConnections) assert.ok(failure instanceof ServerChanged, `${plan}`);
          } finally {
            await editor.close();
          }
        }
        assert.deepEqual(await readState(second), before);
      });
  });
