// @needs own:redis
// After any steps beside a publisher, the rows of the Search panel have no hole that it does not show.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";
import type { SearchHit } from "../../../../../../src/core/contract/search";
import type { Session } from "../../../../../../src/core/contract/system";
import { channelAddress } from "../../../../../../src/systems/redis/channels/target";
import { CutProxy } from "../../../../../support/cut-proxy";
import { eventually } from "../../../../../support/eventually";
import { Random } from "../../../../../support/random";
import { opened, ROOT } from "../../../../../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../../../../../systems/redis/own-server";
import { type Hole, type Screen, SEED, WatchedPanel } from "./watched-panel";

const CHANNEL = "holes";
const STEPS = 60;

const serialOf = ({ item }: SearchHit): number => Number.parseInt(item.text("value") ?? "", 10);

/** The matches that another subscriber has received between two rows, with the times of those rows. */
function listHoles({ snapshot: { hits, wanted } }: Screen, received: readonly string[]): Hole[] {
  const rows = hits.map((hit) => ({ serial: serialOf(hit), time: hit.time ?? 0 }));
  return rows
    .sort((one, other) => one.serial - other.serial)
    .flatMap(({ serial, time }, index) => {
      const next = rows[index + 1];
      const missed = next && received.slice(serial + 1, next.serial).find((one) => one.includes(wanted?.text ?? ""));
      return missed ? { name: `message ${missed}`, from: time, to: next.time } : [];
    });
}

describe("the rows of a channel in the Search panel", () => {
  let server: OwnServer;
  let proxy: CutProxy;
  let publisher: Redis;
  let subscriber: Redis;
  const received: string[] = [];
  let session: Session;
  let panel: WatchedPanel;

  before(async () => {
    server = await ownServer();
    proxy = await new CutProxy(server.port).start();
    [publisher, subscriber] = [writer(server), writer(server)];
    await subscriber.on("message", (_, message) => received.push(message)).subscribe(CHANNEL);
    session = await opened({ url: `redis://127.0.0.1:${proxy.port}` });
    panel = new WatchedPanel(session, channelAddress(ROOT, "channel", CHANNEL));
  });
  after(async () => {
    panel?.dispose();
    for (const client of [publisher, subscriber]) client?.disconnect();
    await session?.close();
    await proxy?.stop();
    await server?.stop();
  });

  it("have no hole that is not shown, after random steps", async () => {
    const random = new Random(SEED);
    let published = 0;
    const publish = (count: number) =>
      Promise.all(
        Array.from({ length: count }, () =>
          publisher.publish(CHANNEL, `${published} ${published++ % 3 ? "x" : "red"}`),
        ),
      );
    const listen = async () => {
      if (!panel.choices.live) panel.search({ live: true });
      panel.pause(false);
      const first = published;
      await panel.waitFor((hit) => serialOf(hit) >= first);
    };
    const actions = [
      ...Array.from({ length: 5 }, () => () => panel.useControl(random)),
      () => panel.search({ text: random.pick(["", "red"]) }),
      () => publish(random.spread(500)),
      listen,
    ];
    const specialActions = new Map([
      [
        STEPS / 3,
        async () => {
          await listen();
          panel.steps.push("cut");
          proxy.cutAt(0);
          await eventually("the cut", () => proxy.isCut);
          proxy.restore();
          await listen();
        },
      ],
      [
        (STEPS * 2) / 3,
        async () => {
          panel.search({ text: "red" });
          await listen();
          // More than a hidden panel keeps.
          panel.hide();
          await publish(10_500);
          await listen();
        },
      ],
    ]);

    const publishing = setInterval(() => void publish(1), 10);
    try {
      await listen();
      for (let step = 0; step < STEPS; step++) {
        await (specialActions.get(step) ?? random.pick(actions))();
        if (random.chance(0.7)) await panel.settle().then(() => sleep(60));
      }
      await listen();
    } finally {
      clearInterval(publishing);
      panel.dispose();
    }
    await eventually("all messages", () => received.length === published);
    const hasHoles = (screen: Screen) => listHoles(screen, received).length > 0;
    assert.ok(panel.screens.some(hasHoles), "No message was missed, so nothing was tested.");
    await panel.assertHolesShown((screen) => listHoles(screen, received));
  });
});
