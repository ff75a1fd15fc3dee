// What `--check` counts as bad: whatever has the severity of an error or a warning.

import type { ApiChanges, ApiHealth, ApiLag, ApiLocks } from "../api";
import { LAG_RULES, LOCK_RULES } from "../features/rules/catalog";
import { isProblem } from "../features/rules/level";
import { nameLockFinding } from "./output/lock-findings";

/** Each of these returns one line for each reason to fail the check. */
export const checkLag = ({ groups, jobQueues }: ApiLag): readonly string[] =>
  [...groups, ...jobQueues]
    .filter(({ verdict }) => isProblem(verdict.severity))
    .map(({ group, verdict: { state, cause } }) =>
      state in LAG_RULES || !cause ? `${group} is ${state}.` : `${group}: ${cause.text}`,
    );

export const checkLocks = ({ locks, findings }: ApiLocks): readonly string[] => [
  ...checkLockFindings({ findings }),
  ...locks
    .filter(({ severity }) => isProblem(severity))
    .map(({ name, state }) => `${name} is ${state in LOCK_RULES ? state : "held long"}.`),
];

export const checkLockFindings = ({ findings = [] }: Pick<ApiLocks, "findings">): readonly string[] =>
  findings.filter(({ severity }) => isProblem(severity)).map((finding) => `${nameLockFinding(finding)}.`);

export const checkHealth = ({ state, findings }: ApiHealth<string>): readonly string[] => [
  ...(state === "degraded" || state === "unavailable" ? [`The cluster is ${state}.`] : []),
  ...findings.filter(({ severity }) => isProblem(severity)).map(({ text }) => text),
];

export const checkChanges = ({ findings }: Pick<ApiChanges<string>, "findings">): readonly string[] =>
  findings.filter(({ severity }) => isProblem(severity)).map(({ text }) => text);
