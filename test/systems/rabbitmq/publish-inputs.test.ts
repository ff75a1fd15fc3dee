import assert from "node:assert/strict";
import { PROPERTIES_INPUT, parseProperties } from "../../../src/systems/rabbitmq/edits/publish-inputs";
import { say } from "../../support/session";

describe("the expiration of a message", () => {
  it("is milliseconds, or a duration with units", () => {
    for (const [typed, value] of Object.entries({ "60000": "60000", "0": "0", "2 hours": "7200000", "5m": "300000" })) {
      assert.equal(PROPERTIES_INPUT.check?.(`expiration: ${typed}`), undefined, typed);
      assert.deepEqual(parseProperties(`expiration: ${typed}; type: 5m`), [
        { name: "expiration", value },
        { name: "type", value: "5m" },
      ]);
    }
  });

  it("is refused if it is ambiguous or too long", () => {
    for (const typed of ["5M", "1.5", "-1", "600 weeks", "soon"])
      assert.match(say(PROPERTIES_INPUT.check?.(`expiration: ${typed}`)), /^The expiration must be/, typed);
  });
});
