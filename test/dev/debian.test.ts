// @needs nothing @gate

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onPath } from "../../scripts/programs.mjs";
import { execute } from "../../scripts/setup/commands.mjs";
import { unpackPackages } from "../../scripts/setup/debian.mjs";

(onPath("apt-get") ? describe : describe.skip)("Debian packages without root (needs apt)", () => {
  let dir: string;

  before(() => {
    dir = mkdtempSync(join(tmpdir(), "co-debian-"));
    process.env.APT_CONFIG = join(dir, "apt.conf");
  });

  after(() => {
    delete process.env.APT_CONFIG;
    rmSync(dir, { recursive: true });
  });

  const control = (name: string) => `Package: ${name}\nVersion: 1\nArchitecture: all\nMaintainer: x\nDescription: x\n`;

  function write(folder: string, files: Record<string, string | { link: string }>): void {
    for (const [path, content] of Object.entries(files)) {
      const file = join(folder, path);
      mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
      if (typeof content === "string") writeFileSync(file, content, { mode: 0o755 });
      else symlinkSync(content.link, file);
    }
  }

  /** Builds a package, and returns its entry for the repository's index. */
  function build(name: string, files: Parameters<typeof write>[1]): string {
    write(join(dir, name), { ...files, "DEBIAN/control": control(name) });
    execute("dpkg-deb", ["--nocheck", "--build", join(dir, name)]);
    const bytes = readFileSync(join(dir, `${name}.deb`));
    const hash = createHash("sha256").update(bytes).digest("hex");
    return `${control(name)}Filename: ${name}.deb\nSize: ${bytes.length}\nSHA256: ${hash}\n`;
  }

  it("run from a path with spaces, with their settings, their libraries and the machine's files", () => {
    const tool = build("tool-21", {
      "opt/21/tool": '#!/bin/sh\ncd "${0%/*}" && cat settings library host && ! test -e runtime',
      "opt/21/settings": { link: "/etc/tool.conf" },
      "opt/21/host": { link: `../..${dir}/installed` },
      "etc/tool.conf": "settings ",
    });
    const dependencies = ["library", "runtime"].map((name) => build(name, { [`opt/21/${name}`]: `${name} ` }));
    write(dir, {
      installed: "installed",
      Packages: [`${tool}Depends: library, runtime\n`, ...dependencies].join("\n"),
      status: `${control("library")}Status: install ok installed\n`,
      "sources.list": `deb [trusted=yes] copy:${dir} ./\n`,
      "apt.conf": `Dir::Etc "${dir}"; Dir::State::status "${dir}/status"; APT::Sandbox::User "root";`,
    });
    const program = { id: "tool", name: "Tool", brew: "", look: () => "", debian: ["tool-17|tool-21|tool"] };
    const parts = { unpacked: ["opt/*/tool"], bundled: /library/, omitted: /runtime/ };
    const folder = join(dir, "Ann's programs");
    unpackPackages(folder, { ...program, ...parts }, join(folder, "apt"));
    assert.equal(execute(join(folder, "bin", "tool"), []), "settings library installed");
  });
});
