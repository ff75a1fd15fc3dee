import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { root } from "../src/core/address";
import { type Feature, features, listFeatureCommands } from "../src/features/features";
import { systems } from "../src/systems/index";
import { redis } from "../src/systems/redis/system";
import { listFeatureActions } from "../src/vscode/row-actions/row-actions";
import { filesEnding } from "./support/files";
import { ANY_IMPORT, type Graph, importGraph } from "./support/import-graph";

const SRC = join(__dirname, "../src");

const BUNDLED_IMPORT = /^(?:import|export) (?!type )[^;]*from "(\.[^"]+)"/gm;

/** These files, and all that they import directly or through others. */
function listReached(graph: Graph, starts: readonly string[]): string[] {
  const reached = new Set(starts);
  for (const file of reached) for (const next of graph.get(file) ?? []) reached.add(next);
  return [...reached];
}

function findCycles(graph: Graph): string[] {
  const visited = new Set<string>();
  const visit = (file: string, path: readonly string[]): string[] => {
    if (path.includes(file)) return [[...path.slice(path.indexOf(file)), file].join(" → ")];
    if (visited.has(file)) return [];
    visited.add(file);
    return (graph.get(file) ?? []).flatMap((next) => visit(next, [...path, file]));
  };
  return [...graph.keys()].flatMap((file) => visit(file, []));
}

describe("imports in src", () => {
  it("form no cycle", () => {
    assert.deepEqual(findCycles(importGraph(ANY_IMPORT)), []);
  });

  it("would form a cycle if a session imported its system", () => {
    const graph = new Map(importGraph(ANY_IMPORT)).set("systems/kafka/session.ts", ["systems/kafka/system.ts"]);
    assert.match(findCycles(graph).join("\n"), /kafka\/session\.ts → systems\/kafka\/system\.ts/);
  });

  it("do not lead back to the operations from masking or local files", () => {
    const imports = [...importGraph(ANY_IMPORT)].flatMap(([file, own]) =>
      /^observer\/(masking|local-files)\//.test(file) ? own : [],
    );
    assert.deepEqual(
      imports.filter((file) => file.startsWith("observer/operations/")),
      [],
    );
  });

  it("keep features and panels out of what activation loads", () => {
    const bundled = listReached(importGraph(BUNDLED_IMPORT), ["extension.ts"]);
    assert.deepEqual(bundled.filter((file) => /^(features|vscode\/panels)\//.test(file)).sort(), [
      "features/features.ts",
      "vscode/panels/feature-loader.ts",
    ]);
  });
});

const TARGET_FILES: Record<string, string> = { kafka: "target.ts", redis: "keys/target.ts" };

for (const { id, fields } of systems) {
  describe(`src/systems/${id}`, () => {
    it("declares its connection in fields.ts", () => {
      assert.equal(require(`../src/systems/${id}/fields`).connectionSchema.fields, fields);
    });

    const target = TARGET_FILES[id] ?? "tree/target.ts";
    it(`parses addresses in ${target}, where only requireTarget throws`, () => {
      const { parseTarget, requireTarget } = require(`../src/systems/${id}/${target}`);
      const valid = root("local", id);
      const invalid = { ...valid, path: ["a", "", "b"] };
      assert.notEqual(parseTarget(valid), undefined);
      assert.deepEqual(requireTarget(valid), parseTarget(valid));
      assert.equal(parseTarget(invalid), undefined);
      assert.throws(() => requireTarget(invalid), { code: "notFound" });
    });
  });
}

describe("the editor, its manifest and the command line", () => {
  const ids = systems.map(({ id }) => id).join("|");
  /** An ID in a string or a pattern, alone or before a kind or a command; as a key; or in an import from its folder. */
  const NAMED = new RegExp(String.raw`["'\x60](${ids})["'\x60]|\b(${ids})(\\*\.[\w(]|: )|systems/(${ids})/`);
  const EXCEPTIONS = {
    "src/cli/commands.ts": "The help of mcp shows a whole profile.",
    "src/vscode/console/console-ids.ts": "The console has Redis' language, and released commands.",
    "src/vscode/console/consoles.ts": "The same.",
    "src/vscode/profiles/scan-host.ts": "Only Kafka has a file format of its own for connections.",
  };

  it("name no system, since each declares its rows, commands and URLs", () => {
    const top = join(SRC, "..");
    const scripts = filesEnding(join(top, "scripts"), ".ts").filter((file) => relative(top, file).includes("manifest"));
    const sources = ["vscode", "cli"].flatMap((folder) => filesEnding(join(SRC, folder), ".ts"));
    const naming = [...sources, ...scripts]
      .filter((file) => NAMED.test(readFileSync(file, "utf8").replace(/^\s*(\/\/|\/?\*).*/gm, "")))
      .map((file) => relative(top, file).replaceAll(sep, "/"));
    assert.deepEqual(naming.sort(), Object.keys(EXCEPTIONS).sort());
  });
});

describe("a feature", () => {
  it("has an icon for its panel in both themes", () => {
    const icons = features.flatMap(({ id }) => [`${id}-light.svg`, `${id}-dark.svg`]);
    assert.deepEqual(
      icons.filter((icon) => !existsSync(join(SRC, "../media/icons", icon))),
      [],
    );
  });

  it("without watches or tree rows appears only in the menus of connections", () => {
    const polling = { refresh: "refreshIt", interval: { fallback: 5, min: 1 } };
    const feature: Feature = { id: "search", icon: "pulse", show: "showIt", menuOrder: 4, polling };
    assert.deepEqual(
      listFeatureCommands(feature).map(({ id }) => id),
      ["showIt", "refreshIt"],
    );
    assert.deepEqual(listFeatureActions(feature, { ...redis, offers: { search: { menu: [] } } }), [
      { command: "showIt", group: "1_panel@4", on: ["connection"] },
    ]);
  });
});

describe("the modules of dev", () => {
  it("do not copy the environment as they load, before fetched programs are on its PATH", () => {
    const copies = (file: string) => /^(export )?const \w+ = \{\s*\.\.\.process\.env/m.test(readFileSync(file, "utf8"));
    assert.deepEqual(filesEnding(join(SRC, "../dev"), ".ts").filter(copies), []);
  });
});

describe("the systems", () => {
  it("use combineSignals, since AbortSignal.any hides a server's activity from the deadline", () => {
    const hides = (file: string) => readFileSync(file, "utf8").includes("AbortSignal.any");
    assert.deepEqual(filesEnding(join(SRC, "systems"), ".ts").filter(hides), []);
  });
});
