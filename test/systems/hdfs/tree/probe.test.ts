import assert from "node:assert/strict";
import type { Session } from "../../../../src/core/contract/system";
import { expandLevel } from "../../../support/polled-level";
import { batch, type Fake, type Handler, sendJson, startFake } from "../fake";
import { at, withSession } from "../opened";

const TX_ID = { JournalTransactionInfo: '{"LastAppliedOrWrittenTxId":"7"}' };
const sendBean =
  (bean: object): Handler =>
  (_, response) =>
    sendJson(response, { beans: [bean] });
const countRequests = ({ asked }: Fake, part: string) => asked.filter((line) => line.includes(part)).length;

/** A directory whose entries are named by their numbers. */
const listNumbers =
  (length: number): Handler =>
  ({ url = "" }, response) => {
    const begin = Number(/startAfter=(\d+)/.exec(url)?.[1] ?? -1) + 1;
    const names = Array.from({ length: Math.min(1_000, length - begin) }, (_, index) => `${begin + index}`);
    sendJson(response, batch(names, length - begin - names.length));
  };

async function withServer(JMX: Handler, length: number, use: (session: Session, fake: Fake) => Promise<void>) {
  const fake = await startFake({ JMX, LISTSTATUS_BATCH: listNumbers(length) });
  await withSession({ url: fake.url }, { timeout: 600_000 }, (session) => use(session, fake)).finally(fake.close);
}

describe("the probe of HDFS", () => {
  const withoutId: Readonly<Record<string, Handler>> = {
    "a NameNode that denies it": (_, response) => response.writeHead(403).end(),
    Knox: (_, response) => response.writeHead(404).end(),
    HttpFS: (_, response) => sendJson(response, { beans: [] }),
    "a router": sendBean({ JournalTransactionInfo: "N/A", State: "active" }),
  };
  for (const [server, handler] of Object.entries(withoutId))
    it(`lists, and requests JMX only once, at ${server}`, () =>
      withServer(handler, 1, async (session, fake) => {
        const level = await expandLevel(session, at("d"));
        assert.deepEqual([await level.probe(), await level.probe(), countRequests(fake, "/jmx")], ["list", "list", 1]);
      }));

  it("does not trust the transaction ID of a standby", async () => {
    const bean = { ...TX_ID, State: "standby" };
    await withServer(sendBean(bean), 1, async (session) => {
      const level = await expandLevel(session, at("d"));
      assert.equal(await level.probe(), "list");
      bean.State = "active";
      assert.equal(typeof (await level.probe()), "object");
    });
  });

  it("reads only the loaded rows of a long directory, and only after a change", () =>
    withServer(sendBean({ ...TX_ID, State: "active" }), 1_000_000, async (session, fake) => {
      const level = await expandLevel(session, at("d"));
      for (let polls = 0; polls < 3; polls++) await level.poll();
      assert.equal(countRequests(fake, "LISTSTATUS"), 2);
    }));

  it("does not repeat a filter over a long directory", () =>
    withServer(sendBean({ ...TX_ID, State: "active" }), 11_000, async (session) => {
      assert.equal(await (await expandLevel(session, at("d"), "10999")).probe(), "never");
    }));
});
