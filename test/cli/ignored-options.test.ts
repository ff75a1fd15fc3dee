import assert from "node:assert/strict";
import { parseArguments } from "../../src/cli/arguments";
import { openTarget } from "../../src/cli/open-target";

describe("the warning about ignored options", () => {
  for (const [address, expected] of [
    ["redis://host/0/key?1000", /ignored: 1000\. .* write it as %3F/],
    ["kafka://host/orders?latest", /ignored: latest\./],
    ["redis://host/0?pool=5", /ignored: pool\.$/],
    ["redis://host/0?password=a&CANARY&pool=5", /ignored: pool, text that is not name=value/],
    ["redis://host/0?other_secret=a&CANARY", /ignored: other_secret, text that is not name=value/],
    ["redis://app:a@host/0?CANARY", /ignored: text that is not name=value/],
  ] as const)
    it(`names them or their kind in ${address}`, async () => {
      const { observer, warnings } = await openTarget(parseArguments(["list", address]), {});
      await observer.dispose();
      assert.match(warnings.join(), expected);
      assert.doesNotMatch(warnings.join(), /CANARY|…/);
    });
});
