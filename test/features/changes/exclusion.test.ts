import assert from "node:assert/strict";
import { type Address, root } from "../../../src/core/address";
import type { ItemName } from "../../../src/core/contract/changes";
import { coverageOf, gap, placeGap } from "../../../src/core/coverage";
import { text } from "../../../src/core/text";
import type { Change } from "../../../src/features/changes/change";
import { Exclusion, findGroupPlace } from "../../../src/features/changes/exclusion";
import type { Finding } from "../../../src/features/changes/finding";
import { createReport } from "./sample-report";

const at = (path: string): Address => ({ ...root("local", "server"), path: path.split("/") });
const added = (path: string, name: ItemName = { path }): Change => ({ address: at(path), name, kind: "added" });

describe("excluded places", () => {
  it("are the topic, table, prefix or directory of a group", () => {
    const cases: [string, ItemName, string?][] = [
      ["topics/orders/2/7", { path: "orders", member: "2@7" }, "topics/orders"],
      ["0/user:17:cart", { path: "user:17:cart", delimiter: ":" }, "0/user:/"],
      ["0/~2Fpages~2Fhome", { path: "/pages/home", delimiter: "/" }, "0/~2Fpages~2F/"],
      ["logs/web/20261228/a.log", { path: "/logs/web/20261228/a.log", delimiter: "/" }, "logs/web"],
      ["logs", { path: "/logs", delimiter: "/" }],
      ["0/counter", { path: "counter", delimiter: ":" }],
    ];
    for (const [path, name, place] of cases) assert.equal(findGroupPlace(added(path, name))?.path.join("/"), place);
  });

  it("take their changes and findings with them, but not those of similar names", () => {
    const changes = ["0/job:1", "topics/log/0/1", "0/jobs:1", "1/job:1", "topics/logins/0/1"].map((path) =>
      added(path),
    );
    const found = [["0/job:1"], ["0/job:1", "0/jobs:1"], []].map(
      (paths, n): Finding => ({
        rule: "no-expiry",
        subject: `${n}`,
        text: text("Wrong."),
        items: paths.map((path) => ({ address: at(path) })),
      }),
    );
    const { report, excluded } = new Exclusion([at("0/job:/"), at("topics/log")]).apply(
      createReport({ changes, found }),
    );
    assert.deepEqual(report.changes, changes.slice(2));
    assert.deepEqual(
      report.findings.map(({ subject }) => subject),
      ["1", "2"],
    );
    assert.deepEqual(excluded, { changes: 2, findings: 1, gaps: 0, consumers: 0 });
  });

  it("take a merged gap with them only if they contain all that it stands for", () => {
    const why = text("Denied.");
    const [ann, bob] = [placeGap(at("user/ann"), why), placeGap(at("user/bob"), why)];
    const countLeft = (place: string, ...gaps: (typeof ann)[]) =>
      new Exclusion([at(place)]).filterGaps(coverageOf(0, ...gaps).gaps).length;
    assert.deepEqual(
      [
        countLeft("user/ann", ann),
        countLeft("user/bob", ann, bob),
        countLeft("user", ann, bob),
        countLeft("user", gap(why), ann),
      ],
      [0, 1, 0, 1],
    );
  });
});
