import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { filesEnding } from "./support/files";

const SRC = join(__dirname, "..", "src");

/** For each folder, the folders that it must not import. */
const FORBIDDEN = {
  "webview/data": ["webview/panel"],
  "webview/shared": ["webview/panel", "webview/data"],
};

/** The relative imports of a folder, including dynamic ones and those of types. */
function importsIn(folder: string) {
  const files = [".ts", ".tsx"].flatMap((ending) => filesEnding(join(SRC, folder), ending));
  return files.flatMap((file) => {
    const matches = readFileSync(file, "utf8").matchAll(/(?:from |import[ (])\s*"(\.[^"]+)"/g);
    return [...matches].map(([, path = ""]) => ({ file: relative(SRC, file), target: join(file, "..", path) }));
  });
}

describe("the direction of imports", () => {
  it("never leads from the judging of lag to the display of its containers", () => {
    const display = join("features", "lag", "containers", sep);
    assert.ok(existsSync(join(SRC, display)));
    const judging = importsIn("features/lag").filter(({ file }) => !file.startsWith(display));
    assert.deepEqual(
      judging.filter(({ target }) => target.startsWith(join(SRC, display))),
      [],
    );
  });

  for (const [folder, forbidden] of Object.entries(FORBIDDEN)) {
    it(`never leads from ${folder} to ${forbidden.join(" or ")}`, () => {
      const imports = importsIn(folder);
      assert.ok(imports.length > 0);
      const wrong = imports.filter(({ target }) => forbidden.some((other) => target.startsWith(join(SRC, other, sep))));
      assert.deepEqual(wrong, []);
    });
  }
});

/**
 * The order of a folder's parts, which are its subfolders and its loose files, such as "client" and "allowed.ts".
 * A subfolder that is on no level is a feature, and may import every level. A loose file that is on no level assembles
 * the features: it may import every part, and only other such files may import it.
 */
interface FolderOrder {
  /** The levels, from the bottom. A part may import its own level and those below it. */
  readonly levels: readonly (readonly string[])[];
  /** The features that build on others. Each comes after those that it imports, so they form no cycle. */
  readonly buildsOn?: Readonly<Record<string, readonly string[]>>;
}

const ORDERS: Record<string, FolderOrder> = {
  vscode: {
    levels: [
      [
        "count",
        "fields",
        "escape-markup.ts",
        "theme-color.ts",
        "file-locations.ts",
        "keep-order.ts",
        "localize.ts",
        "settings.ts",
        "terminals.ts",
        "uris.ts",
        "webview-html.ts",
      ],
      ["notifications.ts", "status-item.ts"],
      ["access", "deliver-rows.ts", "dialogs.ts", "profiles"],
      ["decoding", "save-table.ts", "tree"],
      ["documents"],
      ["services.ts"],
      ["command-kit"],
      ["edits"],
      ["agents", "baselines", "data", "drafts", "links", "schemas", "sent-view.ts", "setup", "transfer"],
      ["console"],
      ["row-actions"],
      ["panels"],
      ["checkpoints", "favorites"],
      ["commands", "extension-api.ts", "register-documents.ts", "runs"],
    ],
  },
  "vscode/panels": { levels: [["frame"], ["pages"]] },
  "vscode/panels/frame": {
    levels: [
      [
        "compared-pages.ts",
        "failure-link.ts",
        "field-columns.ts",
        "kind.ts",
        "pin-times.ts",
        "place-offer.ts",
        "rule-links.ts",
        "table-writer.ts",
      ],
      ["tabs", "values"],
      [
        "item-menus.ts",
        "kept-fields.ts",
        "messages.ts",
        "open-rule.ts",
        "panel-controller.ts",
        "place-prompt.ts",
        "server-events.ts",
        "starts-work.ts",
        "status.ts",
      ],
      ["context.ts", "item-host.ts", "panel-tab.ts", "panels.ts", "preview.ts"],
      ["feature-overlay.ts", "feature.ts", "watches.ts"],
    ],
  },
  "vscode/panels/pages": {
    levels: [["monitors"]],
    buildsOn: {
      lag: ["queues"],
      jobs: ["lag"],
      pending: ["jobs"],
      search: ["lag"],
      entries: ["search"],
      usage: ["search"],
      overview: ["health", "lag", "locks"],
    },
  },
  "vscode/panels/pages/search": { levels: [["reading"], ["rows"], ["actions", "fields"], ["page"], ["kinds"]] },
  observer: {
    levels: [
      ["action-log.ts", "programs"],
      ["host.ts", "known-names.ts", "local-files", "sessions.ts"],
      ["consent.ts", "decoding", "live", "profiles.ts", "stream-bytes.ts", "tables"],
      ["monitors"],
      ["overview", "pages"],
      ["create-monitors.ts"],
      ["observer.ts"],
      ["masking"],
      ["search"],
      ["changes", "count", "names"],
      ["fields"],
      ["compare"],
      ["operations", "runs"],
      ["create-api.ts", "edits", "plain-host.ts"],
      ["exports"],
    ],
  },
  "observer/edits": { levels: [["plan-edit.ts"], ["console", "transfer"], ["checkpoints"], ["undo"]] },
  "systems/redis": {
    levels: [["commands"], ["allowed.ts", "client", "permits", "replicas"], ["keys"], ["values"], ["transactions"]],
    buildsOn: {
      reports: ["channels"],
      tree: ["channels"],
      changes: ["documents"],
      search: ["documents", "tree"],
      entries: ["search"],
      "command-files": ["transfer"],
      profiler: ["channels", "command-files"],
      locks: ["profiler"],
      edits: ["channels", "command-files", "documents", "lag", "transfer", "tree"],
      console: ["command-files", "edits", "transfer", "tree"],
    },
  },
  "systems/kafka": {
    levels: [
      ["connection", "target.ts"],
      ["fields.ts"],
      ["allowed.ts", "client", "permits.ts"],
      ["live", "login", "records", "registry", "setting-values.ts"],
      ["call-context.ts"],
    ],
    buildsOn: {
      search: ["acls"],
      tree: ["connect", "documents", "lag"],
      edits: ["connect", "lag"],
      checkpoints: ["changes", "edits"],
      transfer: ["edits", "search"],
    },
  },
};

/** The imports that lead from one part of a folder to another. */
function listImportsBetweenParts(folder: string) {
  const findPart = (path: string) => relative(join(SRC, folder), path).split(sep)[0] ?? "";
  const addEnding = (path: string) => [`${path}.ts`, `${path}.tsx`].find(existsSync) ?? path;
  return importsIn(folder)
    .map(({ file, target }) => ({ file, from: findPart(join(SRC, file)), to: findPart(addEnding(target)) }))
    .filter(({ from, to }) => to !== from && to !== "..");
}

for (const [folder, { levels, buildsOn = {} }] of Object.entries(ORDERS)) {
  describe(`the levels of ${folder}`, () => {
    const imports = listImportsBetweenParts(folder);
    const entries = readdirSync(join(SRC, folder), { withFileTypes: true });
    const parts = entries
      .filter((entry) => entry.isDirectory() || levels.flat().includes(entry.name))
      .map(({ name }) => name);

    for (const part of parts) {
      it(`keep the imports of ${part} from leading upwards or sideways`, () => {
        const level = levels.findIndex((names) => names.includes(part));
        const allowed = (level < 0 ? [...levels, buildsOn[part] ?? []] : levels.slice(0, level + 1)).flat();
        const wrong = imports.filter(({ from, to }) => from === part && !allowed.includes(to));
        assert.deepEqual(wrong, []);
      });
    }

    it("list only parts and imports that exist", () => {
      for (const part of [...levels, ...Object.values(buildsOn)].flat())
        assert.ok(parts.includes(part), `${part} is missing`);
      for (const [feature, bases] of Object.entries(buildsOn)) {
        const unused = bases.filter((base) => !imports.some(({ from, to }) => from === feature && to === base));
        assert.deepEqual(unused, [], `${feature} does not import ${unused.join(" or ")}`);
      }
    });

    it("have no cycle between features", () => {
      const order = Object.keys(buildsOn);
      for (const [feature, bases] of Object.entries(buildsOn))
        for (const base of bases) assert.ok(order.indexOf(base) < order.indexOf(feature), `${feature} imports ${base}`);
    });
  });
}
