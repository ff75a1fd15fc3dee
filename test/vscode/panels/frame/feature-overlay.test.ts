import assert from "node:assert/strict";
import { child, root } from "../../../../src/core/address";
import type { Node } from "../../../../src/core/contract/system";
import { english, render, text, verbatim } from "../../../../src/core/text";
import { lag, locks } from "../../../../src/features/features";
import type { SubscribeOptions } from "../../../../src/features/subscription";
import { FeatureOverlay } from "../../../../src/vscode/panels/frame/feature-overlay";
import { Overlays } from "../../../../src/vscode/tree/overlays";

const connection = root("local", "queues");

const node = (kind: string, name: string): Node => ({
  address: child(connection, name),
  kind,
  label: name,
  icon: "inbox",
  expandable: false,
  readable: false,
});

/** A feature whose rows are numbers: from 10 on they are in trouble. */
function overlayOf(feature: typeof lag | typeof locks, rows: ReadonlyMap<string, number>, hasWatches = true) {
  const subscribed: string[] = [];
  const overlay = new FeatureOverlay<typeof rows, number>(
    {
      feature,
      system: "queues",
      rows: { row: "queues.queue", list: "queues.all", menu: [], target: () => ({}) },
      service: {
        subscribe: ({ connection: name }, _options: SubscribeOptions<typeof rows>) => {
          subscribed.push(name);
          const [state, ignore] = [{ status: "waiting" } as const, () => {}];
          const dispose = () => void subscribed.pop();
          return { state, set: ignore, setVisibleRows: ignore, read: ignore, refresh: ignore, dispose };
        },
        currentSnapshots: (system) => (system === "queues" ? [rows] : []),
        mayEdit: () => feature.id === "locks",
        onDidChange: () => () => {},
      },
      watches: hasWatches
        ? { isWatched: (_connection, id) => id === "orders", onDidChange: () => () => {} }
        : undefined,
      rowsOf: (snapshot) => snapshot,
      intervalMs: () => 1_000,
      words: (said) => render(said, english()),
    },
    {
      at: ({ path: [id = ""] }) => ({ id, row: rows.get(id) }),
      detail: (row) => [verbatim(`${feature.id} ${row}`)],
      icon: (row) => (row >= 10 ? "warning" : undefined),
      tone: (row) => (row >= 10 ? "warning" : "ok"),
      facts: (row) => [{ label: verbatim(feature.id), value: verbatim(`${row}`) }],
      badge: (number) => text("{0} of them", number),
    },
  );
  return { overlay, subscribed };
}

describe("features on the rows of a tree", () => {
  it("show their state, and mark what can be done there", () => {
    const { overlay } = overlayOf(lag, new Map([["orders", 12]]));
    const extra = overlay.of(node("queues.queue", "orders"));
    assert.deepEqual(extra?.detail, [verbatim("lag 12"), text("watched")]);
    assert.deepEqual([extra?.icon, extra?.tone, extra?.marks], ["warning", "warning", "lag:watched"]);
    assert.deepEqual(overlay.of(node("queues.queue", "mail")), { marks: "lag:unwatched" });
    assert.equal(overlay.of(node("queues.other", "orders")), undefined);
  });

  it("offer no watch if the feature has none", () => {
    const { overlay } = overlayOf(lag, new Map([["orders", 12]]), false);
    const extra = overlay.of(node("queues.queue", "orders"));
    assert.deepEqual([extra?.detail, extra?.marks], [[verbatim("lag 12")], ""]);
  });

  it("poll and repaint a list that was expanded before they loaded", () => {
    const { overlay, subscribed } = overlayOf(lag, new Map());
    const events: string[] = [];
    const overlays = new Overlays(() => events.push("load"));
    overlays.onDidChange(() => events.push("repaint"));
    overlays.seen([node("queues.all", "queues")]);
    overlays.add(overlay);
    assert.deepEqual(events, ["load", "repaint"]);
    assert.deepEqual(subscribed, ["queues"]);
  });

  it("are read while their list is expanded", () => {
    const { overlay, subscribed } = overlayOf(lag, new Map());
    overlay.seen([node("queues.queue", "orders")]);
    assert.deepEqual(subscribed, []);
    overlay.seen([node("queues.all", "queues")]);
    overlay.seen([node("queues.all", "queues")]);
    assert.deepEqual(subscribed, ["queues"]);
    overlay.seen([]);
    assert.deepEqual(subscribed, []);
  });

  it("stand side by side where a system offers several", () => {
    const both = new Overlays();
    both.add(overlayOf(lag, new Map([["orders", 3]])).overlay);
    both.add(
      overlayOf(
        locks,
        new Map([
          ["orders", 20],
          ["mail", 10],
        ]),
      ).overlay,
    );

    const row = node("queues.queue", "orders");
    const extra = both.of(row);
    assert.equal(extra?.marks, "lag:watched locks:edit locks:watched");
    assert.deepEqual(
      extra?.detail?.map((said) => render(said, english())),
      ["lag 3", "watched", "locks 20", "watched"],
    );
    assert.equal(extra?.icon, "warning");
    assert.equal(both.facts(row).length, 2);
    assert.deepEqual(both.badge(), { value: 2, tooltip: "2 of them" });
    assert.equal(new Overlays().of(row), undefined);
  });
});
