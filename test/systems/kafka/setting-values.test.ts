import assert from "node:assert/strict";
import { formatSetting, parseSetting } from "../../../src/systems/kafka/setting-values";

describe("values of topic settings", () => {
  it("are typed with units", () => {
    for (const [name, input, value] of [
      ["retention.ms", "1 d", "86400000"],
      ["retention.ms", "1d 12h", "129600000"],
      ["retention.ms", "1.5 h", "5400000"],
      ["retention.ms", "3 days", "259200000"],
      ["retention.ms", "1 Week 90 seconds", "604890000"],
      ["retention.ms", "10m", "600000"],
      ["retention.ms", "86400000", "86400000"],
      ["retention.ms", "Unlimited", "-1"],
      ["local.retention.ms", "-2", "-2"],
      ["retention.bytes", "1 GB", "1073741824"],
      ["segment.bytes", "512MiB", "536870912"],
      ["min.cleanable.dirty.ratio", " 0.1 ", "0.1"],
    ] as const)
      assert.equal(parseSetting(name, input), value, input);
  });

  it("are refused if they are ambiguous or have the wrong unit", () => {
    for (const [name, inputs] of [
      ["retention.ms", ["", "1M", "1 MB", "1,000", "1.000 s", "1.5", "1 d 12", "-1 d", "1 month", "999999999999999 d"]],
      ["retention.bytes", ["1 m", "1 d", "1,5 GB"]],
      ["segment.ms", ["unlimited"]],
    ] as const)
      for (const input of inputs) assert.notEqual(typeof parseSetting(name, input), "string", input);
  });

  it("are shown as they can be typed, without rounding", () => {
    assert.equal(formatSetting("retention.ms", "129600000"), "36 h");
    assert.equal(formatSetting("retention.ms", "604800000"), "7 d");
    for (const name of ["retention.ms", "retention.bytes", "flush.messages"])
      for (const value of ["-1", "0", "1", "1048588", "86400001", "604800000", "9223372036854775807"])
        assert.equal(parseSetting(name, formatSetting(name, value)), value);
  });
});
