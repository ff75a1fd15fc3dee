// @needs own:redis own:cassandra own:memcached own:mongodb own:rabbitmq own:zookeeper kafka hdfs python @reuse:all

import { describeAddresses } from "../scenarios/addresses";
import { describeBaselines } from "../scenarios/baselines";
import { describeMetrics } from "../scenarios/metrics";
import { describeCases } from "./cases";
import { describeCrossing } from "./crossing";
import { describeImportFormats } from "./import-formats";
import { startWorld, type World } from "./world";

describe("options at each kind of address", () => {
  const stops: (() => unknown)[] = [];
  let world: World;
  before(async () => {
    world = await startWorld(stops);
  });
  after(() => Promise.all(stops.map((stop) => stop())));

  describe("take effect, are refused or get a hint", () => describeCrossing(() => world));
  describe("with known results", () => describeCases(() => world));
  describe("of import", () => describeImportFormats(() => world));
  // These add data, so they come last.
  describe("baselines", () => describeBaselines(() => world));
  describe("addresses", () => describeAddresses(() => world));
  describe("metrics", () => describeMetrics(() => world));
});
