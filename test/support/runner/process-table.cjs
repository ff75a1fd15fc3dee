// The processes of this machine. It is CommonJS, because the reporter also loads it in the extension host.
const { execFileSync } = require("node:child_process");
const { readdirSync, readFileSync } = require("node:fs");

/**
 * @typedef {object} ProcessRow
 * @property {number} pid
 * @property {number} parent
 * @property {number} group
 * @property {string} name
 * @property {boolean} hasEnded Whether it only waits for its parent to read its exit code.
 * @property {number} [cpuSeconds] Its CPU time, with that of the children that it has waited for. Only Linux tells it.
 */

/** The unit of CPU times in /proc, which Linux fixes for x64 and arm64. */
const TICKS_PER_SECOND = 100;

/**
 * Returns no rows on Windows.
 * @returns {ProcessRow[]}
 */
function readProcesses() {
  if (process.platform === "win32") return [];
  if (process.platform === "linux") return readdirSync("/proc").flatMap(readProcFolder);
  const lines = execFileSync("ps", ["-axo", "pid=,ppid=,pgid=,stat=,comm="], { encoding: "utf8" }).trim().split("\n");
  return lines.map((line) => {
    const [pid, parent, group, state = "", ...name] = line.trim().split(/\s+/);
    const ids = { pid: Number(pid), parent: Number(parent), group: Number(group) };
    return { ...ids, name: name.join(" "), hasEnded: state.startsWith("Z") };
  });
}

/**
 * @param {string} folder
 * @returns {ProcessRow[]}
 */
function readProcFolder(folder) {
  if (!/^\d+$/.test(folder)) return [];
  try {
    const stat = readFileSync(`/proc/${folder}/stat`, "utf8");
    const nameEnd = stat.lastIndexOf(")");
    const fields = stat.slice(nameEnd + 2).split(" ");
    const row = {
      pid: Number(folder),
      parent: Number(fields[1]),
      group: Number(fields[2]),
      name: stat.slice(stat.indexOf("(") + 1, nameEnd),
      // Its first thread may have ended while others still hold the ports.
      hasEnded: fields[0] === "Z" && Number(fields[17]) <= 1,
      cpuSeconds: fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND,
    };
    return [row];
  } catch {
    // The process has just ended.
    return [];
  }
}

/**
 * The roots, their descendants, and the members of the groups that any of them leads.
 * @param {readonly ProcessRow[]} table
 * @param {readonly number[]} roots
 */
function findFamily(table, roots) {
  const family = new Set(table.filter(({ pid }) => roots.includes(pid)));
  for (const { pid } of family) for (const row of table) if (row.parent === pid || row.group === pid) family.add(row);
  return [...family];
}

/**
 * A process, its parent, and so on up to the first process of the machine.
 * @param {readonly ProcessRow[]} table
 * @param {number} pid
 * @returns {ProcessRow[]}
 */
function findLineage(table, pid) {
  const row = table.find((one) => one.pid === pid);
  return row ? [row, ...(row.parent === pid ? [] : findLineage(table, row.parent))] : [];
}

module.exports = { readProcesses, findFamily, findLineage };
