import { hash } from "node:crypto";
import type { ContainerExit, ContainerRun, DebugRun, LocalProcess, Pause } from "../../../src/core/contract/programs";

export const process = (pid: number, startedAt: number, more: Partial<LocalProcess> = {}): LocalProcess => ({
  pid,
  command: "node worker.js",
  runtime: "node",
  startedAt,
  ancestors: [1],
  sockets: [{ host: "127.0.0.1", port: 50_000 + pid, from: startedAt, to: startedAt + 1_000 }],
  ...more,
});

export const HANDLER = { path: "/srv/depot/handler.js", line: 31 };

/** The debugged program `labels`, whose process is known. Tests change its run as time passes. */
export function debugged(pid: number, from: number) {
  const run: { -readonly [K in keyof DebugRun]: DebugRun[K] } = { name: "labels", pid, from, pauses: [] };
  const resume = (at: number) => {
    run.pauses = run.pauses.map((pause) => ({ to: at, ...pause }));
  };
  return {
    run,
    process: process(pid, from, { command: "node labels.js" }),
    pause(at: number, more: Partial<Pause> = {}) {
      run.pauses = [...run.pauses, { from: at, line: HANDLER, ...more }];
    },
    resume,
    end(at: number, wasStopped: boolean) {
      resume(at);
      Object.assign(run, { to: at, wasStopped });
    },
  };
}

type MutableRun = { -readonly [K in keyof ContainerRun]: ContainerRun[K] };

/** One run of a container such as `worker-1`, whose address is in 10.0.0.0/24. Without a number, it was never listed. */
export function contained(name: string, from: number, host?: number) {
  const service = name.replace(/-\d+$/, "");
  const container: MutableRun = {
    kind: "container",
    id: hash("sha256", name),
    name,
    service: { key: service, name: service },
    from,
    pauses: [],
    networks: host ? [{ address: `10.0.0.${host}`, prefixLength: 24, gateway: "10.0.0.1", otherAddress: "" }] : [],
    isRemoved: false,
    logCommand: `docker logs --tail 50 ${name}`,
  };
  const program = {
    container,
    isServer: service === "server",
    end(to: number, reason: ContainerExit["reason"] = "crash", wasRestarted = false) {
      const code = reason === "finished" ? 0 : 1;
      Object.assign(container, {
        to,
        exit: { reason, code, sequel: wasRestarted ? "restarted" : undefined },
        wasStopped: reason === "stop",
      });
      return program;
    },
  };
  return program;
}
