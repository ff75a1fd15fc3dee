// A failure that a consumer reports itself, as the task of a sink connector does.
import type { ConsumerFailures, GroupSample, LagSample } from "../../core/contract/lag";
import { joinSentences, text } from "../../core/text";
import { isMemberless } from "./sample";
import type { Verdict } from "./snapshot";

export const addFailures = (sample: LagSample, { byGroup, connectors }: ConsumerFailures): LagSample => ({
  ...sample,
  groups: sample.groups.map((group) => {
    const connector = connectors.get(group.id);
    return connector ? { ...group, connector, failure: byGroup.get(group.id) } : group;
  }),
});

/** Puts the failure first. A group with members keeps its state, since the other tasks take over the partitions. */
export function withFailure(verdict: Verdict, { failure, phase }: GroupSample): Verdict {
  if (!failure) return verdict;
  const { state, topic, partition, rule, inputs, eta, silentFor, isLowerBound, lossIn, warning } = verdict;
  const kept = { inputs: { ...inputs, consumerFailed: true }, lossIn, warning };
  if (isMemberless(phase) && state !== "STOPPED" && state !== "DATA_LOSS") {
    const stopped = text("The group has no members, and its connector has failed.");
    return { ...kept, state: "STOPPED", rule: stopped, text: failure, summary: failure };
  }
  const sentences = { text: joinSentences(failure, verdict.text), summary: joinSentences(failure, verdict.summary) };
  const { stalledFor, lastProgressAt, rejoins } = verdict;
  const ofStall = { stalledFor, lastProgressAt, rejoins };
  return { ...kept, ...sentences, ...ofStall, state, topic, partition, rule, eta, silentFor, isLowerBound };
}
