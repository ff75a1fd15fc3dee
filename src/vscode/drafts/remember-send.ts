import type { Address } from "../../core/address";
import type { EditPlan, EditSource } from "../../core/contract/edit";
import { formatSendTime } from "../../core/edits/sent-before";
import { text } from "../../core/text";
import type { SentRecords } from "../../observer/edits/transfer/sent-records";

/** Makes a draft count as a send of the record that it copies: its plan says if that was sent, and its row gets a mark. */
export const rememberingSend = (
  source: EditSource,
  sent: SentRecords,
  opened: Address,
  target: Address,
): EditSource => ({
  ...source,
  async plan(...request) {
    const plan = await source.plan(...request);
    const [[, topic = "", partition, offset = ""], [, to = ""]] = [opened.path, target.path];
    // A draft for a record's own topic is a template, which is sent many times.
    if (to === topic || !/^\d+$/.test(offset)) return plan;
    const record = { topic, partition: Number(partition), offset: BigInt(offset) };
    const history = sent.openHistory(opened, target);
    const at = history.findSent(record, to);
    const remembering = (one: EditPlan): EditPlan => ({
      ...one,
      async apply(...steps) {
        const outcome = await one.apply(...steps);
        if (outcome.appended?.length) history.add([record], to);
        return outcome.rest ? { ...outcome, rest: remembering(outcome.rest) } : outcome;
      },
    });
    return {
      ...remembering(plan),
      ...(at !== undefined && { summary: text("This record was already sent to {0} at {1}.", to, formatSendTime(at)) }),
    };
  },
});
