import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import manifest from "../../package.json";
import { TOOLS } from "../../src/agents/tools";
import { listFlags, toFlag } from "../../src/cli/arguments";
import { COMMANDS, isCommand } from "../../src/cli/commands";
import { checkProfiles } from "../../src/connections/profile-check";
import { systems } from "../../src/systems/index";
import { filesEnding } from "../support/files";
import api from "./snapshot/api.json";

const readPage = (path: string): string => readFileSync(join(REPOSITORY, path), "utf8");

const USER_DOCS = [
  readPage("README.md"),
  ...["guide", "reference", "rules", "systems"]
    .flatMap((folder) => filesEnding(join(REPOSITORY, "docs", folder), ".md"))
    // It also names what is gone.
    .filter((file) => !file.endsWith("upgrading.md"))
    .map((file) => readFileSync(file, "utf8")),
].join("\n");

function readSection(page: string, title: string): string {
  const sections = readPage(`docs/reference/${page}.md`).split(/^#+ /m);
  return sections.find((section) => section.startsWith(`${title}\n`)) ?? assert.fail(`${page} lacks “${title}”.`);
}

const findAll = (content: string, pattern: RegExp): string[] =>
  [...content.matchAll(pattern)].map(([, found = ""]) => found);

/** Lists the names in the first column of a section's tables. */
const listRowNames = (page: string, title: string): string[] =>
  findAll(readSection(page, title), /^\| (`[^|]+)/gm).flatMap((cell) => findAll(cell, /`([\w-]+)/g));

function assertKnown(shown: readonly string[], known: readonly string[]): void {
  assert.ok(shown.length > 0);
  assert.deepEqual(
    shown.filter((name) => !known.includes(name)),
    [],
  );
}

const settings = manifest.contributes.configuration.flatMap(({ properties }) => Object.keys(properties));
const commands = Object.keys(COMMANDS).filter(isCommand);
const listKnownFlags = (command: (typeof commands)[number]) => [
  "--help",
  ...[...listFlags(command).keys()].map(toFlag),
];

describe("the user docs", () => {
  it("show only settings and commands of the editor that exist", () => {
    const ids = manifest.contributes.commands.map(({ command }) => command);
    assertKnown(findAll(USER_DOCS, /[`"](clusterObserver\.[\w.]+)[`"]/g), [...settings, ...ids]);
  });

  it("show only fields of profiles and connections that exist", () => {
    const schema = JSON.stringify(manifest.contributes.configuration);
    const shown = [
      ...listRowNames("settings", "Fields of a profile"),
      ...findAll(readSection("settings", "Fields of a connection"), /^\| `[^|]+(.+)/gm).flatMap((cells) =>
        findAll(cells, /`(\w+)`/g),
      ),
    ];
    assertKnown(shown, findAll(schema, /"(\w+)":\{/g));
  });

  it("show only connections that are valid", () => {
    const shown = findAll(USER_DOCS, /(\{ "system": (?:[^{}]|\{[^{}]*\})*\})/g);
    assert.ok(shown.length > 0);
    const environment = Object.fromEntries(
      findAll(shown.join(), /\$\{env:(\w+)/g).map((name) => [name, "redis://cache"]),
    );
    for (const json of shown) {
      const value = [{ name: "shop", connections: [JSON.parse(json)] }];
      assert.deepEqual(checkProfiles([{ origin: "user", value }], systems, environment).problems, [], json);
    }
  });

  it("show only commands and flags that the command line has", () => {
    assertKnown(listRowNames("cli", "Command line"), commands);
    assertKnown(
      findAll(readPage("docs/reference/cli.md").replace(/'redis-cli .*?'/g, ""), /[` ](--[a-z][\w-]*)/g),
      commands.flatMap(listKnownFlags),
    );
  });

  it("give each command in an example only its own flags", () => {
    const shown = commands.flatMap((command) =>
      findAll(USER_DOCS, new RegExp(`cluster-observer ${command} ([^\`\\n|]+)`, "g")).flatMap((line) =>
        findAll(line.replace(/ -- .*|'[^']*'/g, ""), /(--[a-z][\w-]*)/g).map((flag) => `${command} ${flag}`),
      ),
    );
    assertKnown(
      shown,
      commands.flatMap((command) => listKnownFlags(command).map((flag) => `${command} ${flag}`)),
    );
  });

  it("show only methods of the API and tools for agents that exist", () => {
    assertKnown(listRowNames("api", "API"), Object.keys(api.members));
    assertKnown(
      listRowNames("agents", "Tools"),
      TOOLS.map(({ name }) => name),
    );
  });

  it("show only npm scripts that exist", () => {
    assertKnown(findAll(USER_DOCS, /npm run ([\w:]+)/g), Object.keys(manifest.scripts));
  });
});
