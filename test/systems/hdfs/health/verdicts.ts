import type { Session } from "../../../../src/core/contract/system";
import { healthOf } from "../../../support/health";
import { eventually } from "../../../workbench/eventually";

export type Verdict = Awaited<ReturnType<typeof healthOf>>;

/** A probe gets a quarter of it, which a JVM on a busy machine may need for its first response. */
export const PATIENT = { timeout: 60_000 };

export const until = (session: Session, accept: (verdict: Verdict) => boolean): Promise<Verdict> =>
  eventually(String(accept), () => healthOf(session), accept);

export const untilSummary = (session: Session, summary: string | RegExp): Promise<Verdict> =>
  eventually(
    String(summary),
    () => healthOf(session),
    (verdict) => (typeof summary === "string" ? verdict.summary === summary : summary.test(verdict.summary)),
  );

export const rulesOf = ({ findings }: Verdict): string[] => findings.map(({ rule }) => rule);

/** The free space of the machine that runs the tests is not under test. */
export const alarmsOf = ({ findings }: Verdict): string[] =>
  findings.filter(({ rule, severity }) => severity !== "info" && rule !== "low-space").map(({ rule }) => rule);

export const memberOf = ({ quorums }: Verdict, id: string) =>
  quorums.flatMap(({ members }) => members).find((member) => member.id === id);
