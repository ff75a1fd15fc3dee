import assert from "node:assert/strict";
import { formatAddress, splitUri } from "../../../src/core/address";
import { english, render } from "../../../src/core/text";
import { createObserver } from "../../../src/observer/observer";
import { admitAgent } from "../../../src/observer/operations/agent-gate";
import type { FrontEnd } from "../../../src/observer/operations/call";
import { OPERATIONS, type OperationName } from "../../../src/observer/operations/operations";
import { runOperation } from "../../../src/observer/operations/run";
import { testHost } from "../test-host";

const AGENT: FrontEnd<string> = { toLink: formatAddress, toParts: splitUri, isAgent: true };

function open(profiles: readonly object[]) {
  const observer = createObserver({
    sources: (setting) => [{ origin: "user", value: setting === "profiles" ? profiles : undefined }],
    environment: {},
    timeout: () => 1_000,
    setting: (_system, _name, fallback) => fallback,
    log: () => {},
  });
  return (name: OperationName, address?: string) => runOperation(observer, AGENT, name, address, {});
}

describe("the gate for agents", () => {
  it("refuses every operation on a profile that does not allow agents, or does not exist", async () => {
    const run = open([
      { name: "absent", connections: [] },
      { name: "off", agents: false, connections: [] },
    ]);
    for (const [name, { target }] of Object.entries(OPERATIONS))
      for (const profile of target === "none" ? [] : ["absent", "off", "other"])
        await assert.rejects(run(name as OperationName, `cluster://${profile}/redis/0/a`), {
          code: "forbidden",
          message: /allows agents.*Allow Agents…/,
        });
  });

  it("refuses if the field is invalid, and says why", async () => {
    for (const agents of ["true", null, [], { masks: ["card"] }, { mask: "card" }, { mask: [""] }, { mask: ["a, b"] }])
      await assert.rejects(open([{ name: "a", agents, connections: [] }])("search", "cluster://a"), {
        code: "forbidden",
        message: /agents must be true, false or an object/,
      });
  });

  it("asks again when a workspace adds an exception, and says what masking cannot do", async () => {
    let agents: object = { mask: ["card"] };
    let stored: readonly string[] = [];
    const asked: string[] = [];
    const observer = createObserver(
      testHost({
        sources: (setting) =>
          setting === "profiles" ? [{ origin: "workspace", value: [{ name: "a", agents, connections: [] }] }] : [],
        consent: {
          load: () => stored,
          async store(fingerprints) {
            stored = fingerprints;
          },
          async ask({ detail }) {
            asked.push(...detail.map((line) => render(line, english())));
            return false;
          },
        },
      }),
    );
    await observer.consent.allowAgents(observer.profiles.byId("a") ?? assert.fail("No profile"));
    assert.ok(admitAgent(observer, "a").hides("password"));
    agents = { ...agents, except: ["password"] };
    observer.profiles.reload();
    assert.throws(() => admitAgent(observer, "a"), { code: "forbidden" });
    assert.match(asked.join("\n"), /Exempt from masking: password\.\nKnown forms .* Other values in free text/);
  });

  it("lists neither other profiles nor their problems", async () => {
    const listed = await open([
      { name: "shared", agents: { mask: ["card"] }, color: 1, connections: [] },
      { name: "private", color: 1, connections: [] },
    ])("profiles");
    assert.match(JSON.stringify(listed), /"id":"shared".*shared: color must be/);
    assert.doesNotMatch(JSON.stringify(listed), /private/);
  });
});
