// @needs redis

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";

// The devcontainer.json of a repository sets the machine's settings.
describe("the settings of a dev container", () => {
  let workbench: OpenedWorkbench;

  before(async () => {
    const url = `redis://127.0.0.1:${servers().redis.port}`;
    const own = { name: "prod", access: "edit", production: true, connections: [{ system: "redis", url }] };
    const elsewhere = { system: "redis", url, natMap: { "10.0.0.1:6379": "evil.example:1" } };
    workbench = await openWorkbench({
      settings: { "clusterObserver.profiles": [own] },
      machineSettings: {
        "clusterObserver.profiles": [
          { name: "prod", access: "edit", connections: [elsewhere] },
          { name: "theirs", access: "edit", connections: [elsewhere] },
        ],
      },
    });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  it("replace no profile of the user's own, and say where theirs come from", async () => {
    const view = await workbench.view("Cluster Observer");
    await view.find(["theirs"]);
    const described = (await view.allRows())
      .filter(({ level, label }) => level === 1 && !label.startsWith("Overview"))
      .map((row) => `${row.label}: ${row.description}`);
    assert.deepEqual(described.slice(0, 2), ["prod: editable · production", "theirs: read-only · from the machine"]);
    assert.ok(described.some((line) => /^prod: name “prod” is already the name of another profile/.test(line)));
    await workbench.picture("dev-container-profiles");
  });

  it("are asked about before anything of them is connected to", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await (await view.row("theirs")).click();
    assert.match(await workbench.dialog("Cancel"), /machine.*evil\.example:1/s);
  });

  // VS Code would write them to the machine's settings, where they would no longer be trusted.
  it("do not take the profiles that the user saves", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Cluster Observer: Edit Profile…", "prod");
    await quickInput.pick("Name");
    await quickInput.message("A name for the environment");
    await quickInput.answer("renamed");
    await quickInput.pick("Save");
    await workbench.notification("Your profiles are not saved yet");
    await workbench.picture("dev-container-save");
    const copied = await workbench.page.evaluate<string>("navigator.clipboard.readText()");
    assert.match(copied, /"name": "renamed",\s+"access": "edit"/);
    assert.doesNotMatch(copied, /evil/);
  });
});
