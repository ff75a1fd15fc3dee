import assert from "node:assert/strict";
import { findNameInCode } from "../../../src/features/locks/name-in-code";
import { findGroupInCode } from "../../../src/vscode/panels/pages/lag/kinds";
import { bytes } from "./entries";

describe("Find in Workspace", () => {
  it("searches for a lock without its ID and Laravel's prefix", () => {
    const names = {
      "lock:customer:7": "lock:customer:",
      "shop_database_shop_cache_:import-prices": "import-prices",
      "shop-database-shop-cache-order:7": "order:",
      "shop_database_shop_cache:laravel-queue-overlap:App\\Jobs\\Ship:7": "Ship",
    };
    for (const [name, query] of Object.entries(names)) assert.equal(findNameInCode(bytes(name), ":"), query);
  });

  it("searches for the own name of a group or queue", () => {
    assert.equal(findGroupInCode({ kind: "group", id: "billing-7" }), "billing-");
    assert.equal(findGroupInCode({ kind: "queue", id: "orders.paid" }), "orders.paid");
    assert.equal(findGroupInCode({ kind: "stream", id: "0/shop:events/mailer" }), "mailer");
    assert.equal(findGroupInCode({ kind: "jobs", id: "0/bullmq/bull:/invoices" }), "invoices");
  });
});
