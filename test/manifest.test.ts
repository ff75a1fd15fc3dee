import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join, posix, sep } from "node:path";
import { manifest, words } from "../scripts/manifest";
import { messages } from "../scripts/messages";
import { systems } from "../src/systems/index";
import { filesEnding } from "./support/files";

const top = join(__dirname, "..");
const readText = (path: string) => readFileSync(join(top, path), "utf8");
const readJson = (path: string) => JSON.parse(readText(path)) as Record<string, string>;
const placeholders = (message: string) => [...new Set(message.match(/\{\d+\}/g))].sort();

/** The commands that the palette can show, in the language of a package.nls file. */
function listPalette(file = "package.nls.json") {
  const { contributes } = JSON.parse(readText("package.json")) as {
    contributes: {
      commands: { command: string; title: string; category: string }[];
      menus: { commandPalette: { command: string; when: string }[] };
    };
  };
  const texts = readJson(file);
  const translate = (key: string) => texts[key.slice(1, -1)] ?? key;
  return contributes.commands.flatMap((entry) => {
    const when = contributes.menus.commandPalette.find(({ command }) => command === entry.command)?.when ?? "";
    const [category, title] = [translate(entry.category), translate(entry.title)];
    return when === "false" ? [] : { category, title, line: `${category}: ${title}`, when };
  });
}

describe("package.json", () => {
  it("is what the systems and their fields say (npm run manifest writes it)", () => {
    assert.equal(readText("package.json"), manifest(readText("package.json")));
    assert.equal(readText("package.nls.json"), words(readText("package.nls.json")));
    const chinese = readJson("l10n/bundle.l10n.zh-cn.json");
    assert.equal(readText("package.nls.zh-cn.json"), words(readText("package.nls.zh-cn.json"), chinese));
  });

  it("has every word in English and in Chinese, and no word too many", () => {
    const used = [...new Set([...readText("package.json").matchAll(/"%([^%"]+)%"/g)].map((match) => match[1]))].sort();
    assert.deepEqual(Object.keys(readJson("package.nls.json")).sort(), used);
    assert.deepEqual(Object.keys(readJson("package.nls.zh-cn.json")).sort(), used);
  });

  it("has no two entries of the palette with the same title, except for each system's own", () => {
    for (const file of ["package.nls.json", "package.nls.zh-cn.json"]) {
      const entries = listPalette(file);
      for (const { category, title, line } of entries) {
        const categories = entries.filter((other) => other.title === title).map((other) => other.category);
        assert.equal(categories.filter((other) => other === category).length, 1, line);
        assert.ok(categories.length === 1 || !categories.includes("Cluster Observer"), `${title}: ${categories}`);
      }
    }
  });

  it("has one entry of the palette for each job, and a search for each system", () => {
    const entries = listPalette().filter(
      ({ when }) => !/activeWebviewPanelId|resourceScheme|resourceFilename/.test(when),
    );
    const find = (pattern: RegExp) => entries.map(({ line }) => line).filter((line) => pattern.test(line));
    for (const job of [
      /^(Kafka|Cluster Observer): Consumer Lag/,
      /^(Redis|Cluster Observer): Lock Status/,
      /Produce/,
      /^(Redis|Cluster Observer): Analyze/,
    ])
      assert.equal(find(job).length, 1, `${find(job)}`);
    for (const { title } of systems)
      assert.equal(find(new RegExp(`^(${title}|Cluster Observer): Search`)).length, 1, title);
    for (const job of ["Refresh", "Clear Filter", "Stop Watching"])
      assert.equal(listPalette().filter(({ title }) => title.startsWith(job)).length, 1, job);
  });

  it("has the settings in groups, with the profiles first and the seven intervals last", () => {
    const groups: { properties: object }[] = JSON.parse(readText("package.json")).contributes.configuration;
    const names = groups.map(({ properties }) => Object.keys(properties));
    const intervals = names.flat().filter((name) => /interval$/i.test(name));
    assert.equal(names[0]?.[0], "clusterObserver.profiles");
    assert.equal(intervals.length, 7);
    assert.deepEqual(names.at(-1), intervals);
  });

  it("binds each key of a row to at most one edit", () => {
    for (const { id, edits = [] } of systems) {
      const bound = edits.flatMap(({ key, on }) => (key ? on.map((kind) => `${key} ${kind}`) : []));
      assert.deepEqual(bound, [...new Set(bound)], id);
      for (const edit of edits) if (/^(delete|rename)$/.test(edit.id)) assert.equal(edit.key, edit.id, id);
    }
  });

  it("gives each entry of the palette a short title, with at most one term in parentheses", () => {
    const entries = listPalette();
    for (const { title } of entries) assert.ok(title.length <= 48 && !/\(.*,/.test(title), title);
    for (const { title } of listPalette("package.nls.zh-cn.json")) assert.doesNotMatch(title, /（.*、/);
    for (const wanted of ["Delete Topic…", "Retry Failed Jobs…", "Open Redis Console", "Set Time to Live (TTL)…"])
      assert.ok(
        entries.some(({ title }) => title === wanted),
        wanted,
      );
  });

  it("says in the palette what a command changes, and lists it under its system", () => {
    const lines = listPalette().map(({ line }) => line);
    assert.deepEqual(
      lines.filter((line) => /: (Delete|Edit|Rename|Move|Purge|Pause|Release)…$|: .*: /.test(line)),
      [],
    );
    for (const wanted of ["Kafka: Consumer Lag", "Redis: Lock Status", "Redis: Jobs", "Kafka: Delete Topic…"])
      assert.ok(lines.includes(wanted), wanted);
  });

  it("has a way to each edit's node in the palette", () => {
    for (const system of systems) {
      for (const { id, on, goTo, asksNode } of system.edits ?? []) {
        const isEnough = goTo === undefined && (asksNode || on.includes("connection"));
        assert.ok(isEnough || system.goTo.some((way) => way.id === goTo), `${system.id}.${id}`);
      }
    }
  });

  it("supports the VS Code whose types it is compiled with", () => {
    const { engines, devDependencies } = JSON.parse(readText("package.json"));
    assert.equal(engines.vscode, `^${devDependencies["@types/vscode"]}`);
  });
});

describe("l10n", () => {
  const bundle = readJson("l10n/bundle.l10n.zh-cn.json");
  const used = messages(join(top, "src"));

  it("has every sentence in Chinese, and no sentence too many", () => {
    assert.ok(used.length > 100);
    assert.deepEqual(Object.keys(bundle).sort(), used);
  });

  it("keeps the placeholders", () => {
    for (const [message, translation] of Object.entries(bundle)) {
      assert.deepEqual(placeholders(translation), placeholders(message), message);
    }
  });
});

describe("the layers", () => {
  const importsOf = (file: string) =>
    [...readText(file).matchAll(/(?:from\s+|import\(|require\()"([^"]+)"/g)].map((match) => match[1] ?? "");
  const files = [".ts", ".tsx"]
    .flatMap((ending) => filesEnding(join(top, "src"), ending))
    .map((file) => file.slice(top.length + 1).replaceAll(sep, "/"));

  it("import vscode only in src/vscode", () => {
    const outside = files.filter((file) => importsOf(file).includes("vscode"));
    const allowed = /^src\/(vscode\/|extension\.ts|api\.ts)/;
    assert.deepEqual(
      outside.filter((file) => !allowed.test(file)),
      [],
    );
    assert.ok(outside.length > 10);
  });

  /** `core`, `systems/redis`, `vscode`: the part of src that a file belongs to */
  const layerOf = (file: string) => /^src\/(systems\/[^/]+(?=\/)|[^/]+)/.exec(file)?.[1] ?? "";

  const BELOW_OBSERVER = ["core", "connections", "decoders", "features", "tables", "systems", "systems/kit", "api"];
  const FRONT_END = [...BELOW_OBSERVER, "standalone"];

  /** what each may import beside itself; `vscode` may import all */
  const BELOW: Readonly<Record<string, readonly string[]>> = {
    core: [],
    connections: ["core", "systems/kit", "decoders"],
    features: ["core"],
    tables: ["core", "decoders", "features"],
    observer: BELOW_OBSERVER,
    agents: [...FRONT_END, "observer"],
    cli: [...FRONT_END, "observer", "agents"],
    webview: ["core"],
    "systems/kit": ["core", "decoders"],
    decoders: ["core"],
  };

  it("keep every prompt open when a panel takes the focus back", () => {
    const count = (file: string, pattern: RegExp) => readText(file).match(pattern)?.length ?? 0;
    const prompts = /\b(show|create)(QuickPick|InputBox)\b/g;
    // The wizard shows all of its boxes in one place.
    const countNeeded = (file: string) => (file.endsWith("wizard/steps.ts") ? 1 : count(file, prompts));
    assert.deepEqual(
      files.filter((file) => count(file, /ignoreFocusOut(:| =) true/g) < countNeeded(file)),
      [],
    );
  });

  it("let the editor reach servers only through the observer", () => {
    const direct = files.filter(
      (file) => /^src\/(vscode\/|extension)/.test(file) && /\bSessionPool\b/.test(readText(file)),
    );
    assert.deepEqual(direct, []);
  });

  it("import only what is below them: a system knows the core and the kit, and no other system", () => {
    for (const file of files) {
      const layer = layerOf(file);
      const below = BELOW[layer] ?? (layer.startsWith("systems/") ? ["core", "systems/kit", "decoders"] : undefined);
      if (!below) continue;
      for (const path of importsOf(file).filter((name) => name.startsWith("."))) {
        if (path.endsWith("/package.json")) continue;
        const target = layerOf(posix.join(file, "..", path));
        assert.ok(target === layer || below.includes(target), `${file} imports ${path}`);
      }
    }
  });

  it("let the panel's webview have nothing but itself, how filters are read, and what draws", () => {
    const panel = files.filter((file) => file.startsWith("src/webview/"));
    const allowed =
      /^(\.\.?\/([a-z-]+\/)?[a-z-]+|\.\.\/\.\.\/((shared|data)\/)?[a-z-]+|(\.\.\/){2,3}core\/(names\/matcher|expression\/classify-input|input\/time-examples|time-units)|preact(\/hooks)?|uplot)$/;
    for (const file of panel) {
      for (const path of importsOf(file)) assert.match(path, allowed, `${file} imports ${path}`);
    }
    assert.ok(panel.some((file) => file.endsWith(".tsx")));
    for (const file of files.filter((one) =>
      /^src\/core\/(expression\/|values\/field-types|input\/(punctuation|time-examples)|time-units)/.test(one),
    ))
      for (const path of importsOf(file))
        assert.match(path, /^\.\/|\/(punctuation|field-types)$/, `${file} imports ${path}`);
  });

  it("say where a login goes, which decides where a stored secret may go", () => {
    for (const { id, servers, localhost } of systems) {
      assert.deepEqual(
        servers?.(localhost.values).map(({ port }) => port),
        [localhost.port],
        id,
      );
    }
  });

  it("get a secret only in the way that keeps it out of errors", () => {
    const ofSystems = files.filter((file) => layerOf(file).startsWith("systems/"));
    assert.ok(ofSystems.length > 100);
    for (const file of ofSystems) {
      assert.doesNotMatch(readText(file), /await [^;]*\.secret\(/, `${file} asks without secretOf`);
    }
  });

  it("load nothing of a system's client before its first use", () => {
    for (const { id } of systems) {
      const reached = new Set<string>();
      const walk = (file: string) => {
        if (reached.has(file)) return;
        reached.add(file);
        const statics = [...readText(file).matchAll(/^(?:import|export) (?!type)[^;]*from "([^"]+)"/gm)];
        for (const [, path = ""] of statics) {
          // Node has always loaded this module, for the global `Buffer`.
          if (path === "node:buffer") continue;
          assert.ok(path.startsWith("."), `${file}, loaded at the start, imports ${path}`);
          if (!path.endsWith(".json")) walk(`${posix.join(file, "..", path)}.ts`);
        }
      };
      walk(`src/systems/${id}/system.ts`);
      assert.ok(!reached.has(`src/systems/${id}/session.ts`));
    }
  });
});
