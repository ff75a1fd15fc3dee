import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { messages } from "../../../scripts/messages";
import { inEnglish, text, verbatim } from "../../../src/core/text";
import { createApi } from "../../../src/observer/create-api";
import { createRenderer, findPhrases } from "../../../src/observer/operations/advice";
import { ADVICE } from "../../../src/observer/operations/advice-phrases";
import { addDroppedGaps } from "../../../src/observer/operations/dropped";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import { openObserver } from "../../../src/standalone";
import { withTraceField } from "../../../src/systems/kit/search/trace";

const SOURCE = join(__dirname, "../../../src");
/** Code that no operation reaches. */
const EDITOR_ONLY =
  /^(vscode|webview|agents)\/|\/(edits|console|connection-test|import|usage|disk-usage|entries|runs)\/|edits\.ts|^systems.*(fields|system)\.ts$|agent-gate/;
const NEEDS_WINDOW =
  /“(Edit|Add|Test|Set|Go to|Refresh|Import|Peek|Decode|Consumer) [A-Z]|\b[Rr]efresh\b|clusterObserver\.timeout|extension runs/;
/** The message of a conflict in an edit. */
const OF_EDITS = "Refresh, review the change, and try again.";

describe("advice outside the editor", () => {
  it("rewords every message that needs a window", () => {
    const patterns = readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts") && !EDITOR_ONLY.test(file.replaceAll("\\", "/")))
      .flatMap((file) => [...readFileSync(join(SOURCE, file), "utf8").matchAll(/\btext\(\s*(["'])(.*?)\1[,)]/g)])
      .map((match) => match[2] ?? "")
      .filter((message) => NEEDS_WINDOW.test(message) && message !== OF_EDITS);
    assert.ok(patterns.length > 40);
    for (const audience of ["commandLine", "connectionString"] as const) {
      const rendered = patterns.map((message) => text(message)).map(createRenderer(audience));
      assert.deepEqual(
        rendered.filter((one) => NEEDS_WINDOW.test(one)),
        [],
      );
    }
  });

  it("has no phrase that no message uses", () => {
    const used = new Set(messages(SOURCE).flatMap(findPhrases));
    assert.deepEqual(
      Object.keys(ADVICE).filter((phrase) => !used.has(phrase)),
      [],
    );
  });

  it("words a failure for each front end, and keeps the API's", async () => {
    const observer = createPlainObserver({ profiles: [{ name: "local", agents: true, connections: [] }] });
    const list = (frontEnd: object) =>
      createApi(observer, { ...TEXT_ADDRESSES, ...frontEnd }).list("cluster://local/redis");
    await assert.rejects(list({}), { code: "notFound", message: /“Add Profile”/ });
    await assert.rejects(list({ audience: "commandLine" }), {
      code: "notFound",
      message: /“redis”\. Check .* --profiles/,
    });
    await assert.rejects(list({ isAgent: true }), { code: "notFound", message: /Call “list”/ });
  });

  it("names no field of a profile for a connection string", () => {
    const advice = [
      text("Start it, or correct the port in the field “{0}”.", "brokers"),
      text("Enter it with “Edit Profile”. If the server has ACL users, also set the field “user”."),
    ];
    assert.deepEqual(advice.map(createRenderer("connectionString")), [
      "Start it, or correct the port in the connection string.",
      "Set the variable CLUSTER_OBSERVER_PASSWORD. If the server has ACL users, also put the user in the connection string.",
    ]);
  });

  it("words nested advice for each audience", () => {
    const why = withTraceField(text("Set “{0}” to search them.", "allowTrace"));
    assert.equal(createRenderer("connectionString")(why), "Use --allow-trace to search them.");
    assert.match(createRenderer("commandLine")(why), /^Use --allow-trace .* field “allowTrace”/);
    assert.equal(createRenderer("agent")(why), inEnglish(why));
  });

  it("changes no name or stored error that looks like advice", () => {
    const [name, error] = ["Update your editor", "Bad host in the field “url”. Refresh the view."];
    for (const audience of ["commandLine", "connectionString", "agent"] as const)
      assert.equal(createRenderer(audience)(text("{0}: {1}", name, verbatim(error))), `${name}: ${error}`);
  });

  it("gives the problem of a connection that an unset variable has dropped", async () => {
    const dropped = { system: "redis", url: `\${env:UNSET}` };
    const { api } = openObserver({ profiles: [{ name: "Local", connections: [dropped] }], environment: {} });
    const expected = { code: "notFound", message: /^Local › redis .* connections\[0\]\.url .* UNSET/ };
    await assert.rejects(api.list("cluster://local/redis"), expected);
    await assert.rejects(api.health("cluster://local/redis"), expected);
    await assert.rejects(api.search("cluster://local"), expected);
    await assert.rejects(api.list("cluster://local/other"), /No profile has the ID/);

    const connections = [dropped, { system: "redis", name: "valid", url: "redis://localhost" }];
    const observer = createPlainObserver({ profiles: [{ name: "local", connections }], environment: {} });
    const whole = { complete: true, coverage: { read: 1, gaps: [] }, why: undefined };
    const { complete, why } = addDroppedGaps(whole, {
      observer,
      address: { profile: "local", connection: "", path: [] },
      render: inEnglish,
    });
    assert.equal(complete, false);
    assert.match(why ?? "", /UNSET/);
  });

  it("says that the observer is closed", async () => {
    const { api, close } = openObserver({ profiles: [] });
    await close();
    await assert.rejects(api.list("cluster://local/redis"), { code: "closed", message: "The observer is closed." });
  });
});
