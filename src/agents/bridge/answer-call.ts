// What a window adds to `callTool`: the log of sent requests, and answers for calls that would wait for the user.
import { addressFromUriParts, SCHEME, splitUri } from "../../core/address";
import { isRecord } from "../../core/collections/is-record";
import type { Connection } from "../../core/contract/system";
import { type Clock, systemClock } from "../../core/deadline";
import type { Observer } from "../../observer/observer";
import { callTool } from "../call-tool";
import { isToolName } from "../tools";
import type { ToolAnswer } from "./protocol";

export interface AnsweringWindow {
  readonly observer: Observer;
  /** Whether a question of ssh is open. */
  isAskingSsh(): boolean;
  readonly clock?: Clock;
}

/** Milliseconds between two checks for a question of ssh. */
const PROMPT_CHECK_MS = 3_000;

const NEEDS_CONSENT =
  "Error: This connection comes from the settings of the workspace or machine, and the user has not allowed it yet. The editor's window asks now. Ask the user to answer there, then call again.";
const NEEDS_LOGIN =
  "Error: The editor's window is waiting for the user to log in with SSH. Ask the user to answer there, then call again.";

export async function answerCall(
  window: AnsweringWindow,
  name: string,
  input: unknown,
  signal: AbortSignal,
): Promise<ToolAnswer> {
  const { observer } = window;
  const { connections, addressed } = findTargets(observer, input);
  // An unknown name is the agent's own text, which may hold a value.
  const operation = `MCP ${isToolName(name) ? name : "(unknown tool)"}`;
  const ends = connections.map((connection) => observer.sent(connection).begin("agent", operation));
  let answer: ToolAnswer = { text: NEEDS_CONSENT, isError: true };
  if (addressed && !observer.consent.isAllowed(addressed)) observer.consent.request(addressed).catch(() => {});
  else if (connections.some(({ values }) => values.ssh)) answer = await callUntilPrompt(window, name, input, signal);
  else answer = await callTool(observer, name, input, signal);
  for (const end of ends) end({ outcome: signal.aborted ? "unanswered" : answer.isError ? "refused" : "answered" });
  return answer;
}

/**
 * The connections that a call may reach: that of its address, those of its profile, or without an address all that
 * allow agents. `addressed` is only set in the first case.
 */
function findTargets(observer: Observer, input: unknown): { connections: Connection[]; addressed?: Connection } {
  const allowed = observer.profiles.all.filter(({ agents }) => agents).flatMap(({ connections }) => connections);
  const parts = isRecord(input) && typeof input.address === "string" ? splitUri(input.address) : undefined;
  if (parts?.scheme !== SCHEME) return { connections: allowed };
  const address = addressFromUriParts(parts);
  if (!address) return { connections: allowed.filter(({ profile }) => profile.id === parts.authority.toLowerCase()) };
  const addressed = allowed.find(({ profile, name }) => profile.id === address.profile && name === address.connection);
  return { connections: addressed ? [addressed] : [], addressed };
}

/** A login has no deadline while it asks the user. It goes on without the call, so the next call can use its tunnel. */
function callUntilPrompt(
  { observer, isAskingSsh, clock = systemClock }: AnsweringWindow,
  name: string,
  input: unknown,
  signal: AbortSignal,
): Promise<ToolAnswer> {
  const controller = new AbortController();
  let stopChecking: () => void;
  const prompted = new Promise<ToolAnswer>((resolve) => {
    const checkLater = () => {
      stopChecking = clock.after(PROMPT_CHECK_MS, () => {
        if (!isAskingSsh()) return checkLater();
        resolve({ text: NEEDS_LOGIN, isError: true });
        controller.abort();
      });
    };
    checkLater();
  });
  const call = callTool(observer, name, input, AbortSignal.any([signal, controller.signal]));
  return Promise.race([prompted, call]).finally(() => stopChecking());
}
