import { isRecord } from "../../core/collections/is-record";

/** What a message of the Debug Adapter Protocol says about its session. Each value names a method of `DebugRuns`. */
export type SessionEvent = "paused" | "resumed" | "restarting" | "failed";

/** The requests that resume a program. Adapters need not send a `continued` event after them. */
const RESUMING: readonly unknown[] = ["continue", "next", "stepIn", "stepOut", "stepBack", "reverseContinue"];

export function readDebugMessage(message: unknown): SessionEvent | undefined {
  if (!isRecord(message)) return undefined;
  const { type, event, command, success } = message;
  if (type === "event" && event === "stopped") return "paused";
  if (type === "event" && event === "continued") return "resumed";
  if (type === "request" && RESUMING.includes(command)) return "resumed";
  if (type === "request" && command === "restart") return "restarting";
  if (type === "response" && (command === "launch" || command === "attach") && success === false) return "failed";
  return undefined;
}

/** Whether a message says that the editor stops the program, or that the program has exited. */
export function readSessionEnd(message: unknown): "stopped" | "exited" | undefined {
  if (!isRecord(message)) return undefined;
  const { type, event, command } = message;
  if (type === "request" && (command === "terminate" || command === "disconnect")) return "stopped";
  if (type === "event" && (event === "terminated" || event === "exited")) return "exited";
  return undefined;
}
