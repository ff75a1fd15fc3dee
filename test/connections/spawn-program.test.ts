import assert from "node:assert/strict";
import { findBatchFile, formatBatchArguments } from "../../src/connections/spawn-program";

describe("a program on Windows", () => {
  const files = [
    "c:\\node\\npm",
    "c:\\node\\npm.cmd",
    "c:\\node\\node.exe",
    "c:\\tools\\node.cmd",
    "c:\\work\\run.bat",
  ];
  const find = (program: string) =>
    findBatchFile(program, "c:\\work", { Path: '"c:\\node";c:\\tools' }, (file) => files.includes(file.toLowerCase()));

  it("is a batch file only if no other program comes first", () => {
    assert.deepEqual(["npm", "npm.cmd", "./run", "node", "missing"].map(find), [
      "c:\\node\\npm.CMD",
      "c:\\node\\npm.cmd",
      "c:\\work\\run.BAT",
      undefined,
      undefined,
    ]);
  });

  it("gets its arguments quoted for cmd.exe", () => {
    assert.equal(
      formatBatchArguments("c:\\a b\\npm.cmd", ["test", "", "a&b", 'say "x"', "%PATH%", "a b\\"]).at(-1),
      '""c:\\a b\\npm.cmd" test "" "a&b" "say ""x""" "%%cd:~,%PATH%%cd:~,%" "a b\\\\""',
    );
    assert.throws(() => formatBatchArguments("a.cmd", ["a\nb"]), { code: "ERR_BATCH_LINE_BREAK" });
  });
});
