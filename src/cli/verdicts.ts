// What `--check` counts as bad: whatever has the severity of an error or a warning.
import type { ApiChanges, ApiHealth, ApiLag, ApiLocks } from "../api";
import { isProblem } from "../features/rules/catalog";

/** Each of these returns one line for each reason to fail the check. */
export const checkLag = ({ groups }: ApiLag): readonly string[] =>
  groups
    .filter(({ verdict }) => isProblem(verdict.severity))
    .map(({ group, verdict }) => `${group} is ${verdict.state}.`);

export const checkLocks = ({ locks }: ApiLocks): readonly string[] =>
  locks
    .filter(({ severity }) => isProblem(severity))
    .map(({ name, state, warning }) => `${name} is ${warning ? "held long" : state}.`);

export const checkHealth = ({ state, findings }: ApiHealth<string>): readonly string[] => [
  ...(state === "degraded" || state === "unavailable" ? [`The cluster is ${state}.`] : []),
  ...findings.filter(({ severity }) => isProblem(severity)).map(({ text }) => text),
];

export const checkChanges = ({ findings }: ApiChanges<string>): readonly string[] => findings.map(({ text }) => text);
