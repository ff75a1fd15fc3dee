import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "valibot";
import { createRenderer, inEnglish, text, verbatim } from "../../../src/core/text";
import { nameField, nameOption, SET_LOGIN } from "../../../src/core/wording/advice";
import { createApi } from "../../../src/observer/create-api";
import { addDroppedGaps } from "../../../src/observer/operations/dropped";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import { buildTextSchema, toCursorText } from "../../../src/observer/search/cursor-text";
import { openObserver } from "../../../src/standalone";
import { allowTraceTo } from "../../../src/systems/kit/search/trace";

const SOURCE = join(__dirname, "../../../src");
/** Code that no operation reaches. */
const EDITOR_ONLY =
  /^(vscode|webview|agents)\/|\/(edits|console|connection-test|import|project|usage|disk-usage|entries|runs)\/|edits\.ts|^systems.*(fields|system)\.ts$|agent-gate/;
const NEEDS_WINDOW =
  /“(Edit|Add|Test|Set|Go to|Refresh|Import|Peek|Decode|Consumer) [A-Z]|\b[Rr]efresh\b|clusterObserver\.timeout|extension runs|[Tt]he options? “/;
/** The message of a conflict in an edit. */
const OF_EDITS = "Refresh, review the change, and try again.";

describe("advice outside the editor", () => {
  it("is part of every message that needs a window, and needs none itself", () => {
    const code = readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts") && !EDITOR_ONLY.test(file.replaceAll("\\", "/")))
      .map((file) => readFileSync(join(SOURCE, file), "utf8"))
      .join("\n");
    // From a pattern to the next one: that includes its advice.
    const calls = [...code.matchAll(/(advise\(\s*)?\btext\(\s*(["'])(.*?)\2[,)](?=((?:(?!\btext\()[\s\S])*))/g)];
    const forWindow = calls.filter(([, , , pattern = ""]) => NEEDS_WINDOW.test(pattern) && pattern !== OF_EDITS);
    assert.ok(forWindow.length > 30);
    const bare = forWindow.filter(([, isAdvised, , , rest = ""]) => !isAdvised || !/\{\s*outside:/.test(rest));
    assert.deepEqual(
      bare.map(([, , , pattern]) => pattern),
      [],
    );

    const advice = [...code.matchAll(/\b(outside|connectionString|agent):\s*(["'`])(.*)\2/g)];
    assert.ok(advice.length > forWindow.length);
    // An agent can pass a setting on to its user.
    const patterns = advice.map(([, reader, , pattern = ""]) =>
      reader === "agent" ? pattern.replace(/^ask the user to .* setting$/, "") : pattern,
    );
    assert.deepEqual(
      patterns.filter((pattern) => NEEDS_WINDOW.test(pattern)),
      [],
    );
  });

  it("names an option as its reader writes it, also on the next page", () => {
    const advice = text("Use {0} and {1}.", nameOption("matchCase"), nameOption("entries", true));
    const resumed = parse(buildTextSchema(), JSON.parse(JSON.stringify(toCursorText(advice))));
    for (const one of [advice, resumed])
      assert.deepEqual(
        ([undefined, "commandLine", "agent"] as const).map((audience) => createRenderer(audience)(one)),
        [
          "Use the option “matchCase” and the option “entries”.",
          "Use --match-case and --entries.",
          "Use matchCase and entries: true.",
        ],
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
    const advice = [text("Start it, or correct the port in {0}.", nameField("brokers")), SET_LOGIN];
    assert.deepEqual(advice.map(createRenderer("connectionString")), [
      "Start it, or correct the port in the connection string.",
      "Put your username in the connection string, and set the variable CLUSTER_OBSERVER_PASSWORD.",
    ]);
  });

  it("words nested advice for each audience", () => {
    const why = allowTraceTo(text("search them"));
    assert.equal(createRenderer("connectionString")(why), "Use --allow-trace to search them.");
    assert.match(createRenderer("commandLine")(why), /^Use --allow-trace .* field “allowTrace”/);
    assert.match(createRenderer("agent")(why), /^Set “allowTrace” to search them. .* only the user can allow/);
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
