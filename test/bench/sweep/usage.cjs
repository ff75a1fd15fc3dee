// Is loaded before a measured program, and reports what it has used when it exits.
const { writeSync } = require("node:fs");
const { Socket } = require("node:net");

let writes = 0;
const { write } = Socket.prototype;
Socket.prototype.write = function (...args) {
  // The standard streams have no port.
  if (this.remotePort || this.connecting) writes++;
  return write.apply(this, args);
};

process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  writeSync(3, JSON.stringify({ cpuMs: (userCPUTime + systemCPUTime) / 1_000, peakMB: maxRSS / 1_024, writes }));
});
