// @needs own:kafka

import assert from "node:assert/strict";
import type { Gap } from "../../../../src/core/contract/coverage";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { Editor } from "../edits/editor";
import { OwnCluster } from "../health/own-cluster";
import { at } from "../opened";

/** Five responses of a megabyte, of which an export has read two at its first page. */
const VALUES = Array.from({ length: 5_000 }, (_, nth) => `${nth}`.padEnd(1_000));

describe("an export of a topic that changes meanwhile", () => {
  const cluster = new OwnCluster();
  let editor: Editor;

  before(async () => {
    await cluster.start({ nodes: 2 });
    editor = await Editor.open({ brokers: cluster.brokers.slice(0, 1) });
  });

  after(async () => {
    await editor?.close();
    await cluster.remove();
  });

  async function fill(topic: string, replicas: number[]): Promise<void> {
    await cluster.createTopic(topic, 1, replicas);
    for (let first = 0; first < VALUES.length; first += 500)
      await cluster.tools.produce(
        topic,
        VALUES.slice(first, first + 500).map((value) => ({ value })),
      );
  }

  /** Changes something after the first page. */
  async function exportDuring(topic: string, change: () => Promise<void> | void) {
    const [offsets, gaps]: [number[], Gap[]] = [[], []];
    for await (const page of editor.session.exports?.read({ places: [at("topics", topic)] }, NEVER) ?? []) {
      if (!offsets.length) await change();
      offsets.push(...(page.lines.join().match(/(?<="offset":)\d+/g) ?? []).map(Number));
      gaps.push(...(page.gaps ?? []));
    }
    return { offsets, gaps };
  }

  it("has a gap for exactly the records that are deleted before it reads them", async () => {
    await fill("deleted", [1]);
    const { offsets, gaps } = await exportDuring("deleted", () => cluster.tools.deleteRecords("deleted", 0, 4_250));
    assert.deepEqual(
      offsets.filter((offset) => offset >= 4_250),
      [...VALUES.keys()].slice(4_250),
    );
    assert.match(say(gaps[0]?.why), /deleted during the export/);
    assert.deepEqual([gaps.length, offsets.length + (gaps[0]?.amount?.count ?? 0)], [1, VALUES.length]);
  });

  it("fails if the topic is created anew", async () => {
    await fill("anew", [1]);
    await assert.rejects(
      exportDuring("anew", () => fill("anew", [1])),
      /truncated or replaced|There is no topic/,
    );
  });

  it("continues with the next leader when its leader is killed", async () => {
    await fill("led", [2, 1]);
    await eventually(async () =>
      assert.match(await cluster.tools.tool("TopicCommand", ["--describe", "--topic", "led"]), /Leader: 2.*Isr: \d,\d/),
    );
    assert.deepEqual(await exportDuring("led", () => cluster.signal(2, "SIGKILL")), {
      offsets: [...VALUES.keys()],
      gaps: [],
    });
  });
});
