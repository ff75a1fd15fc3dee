// What has become of one record in a group. A commit does not prove that it was handled, so no sentence says that.
import type { GroupSample, Position } from "../../../core/contract/lag";
import { clockTime, type Text, text } from "../../../core/text";
import { nameMember } from "../member-name";
import { isMemberless } from "../sample";
import type { GroupLag } from "../snapshot";

/** Whether the record waits or is committed, and who has its partition now. */
export function describeRecordState(group: GroupLag, position: Position, writtenAt: number | undefined): Text {
  return text("{0} · {1}", describeState(group, position, writtenAt), describeOwner(group, position));
}

const findRow = ({ partitions }: GroupSample, { topic, partition }: Position) =>
  partitions.find((row) => row.topic === topic && row.partition === partition);

function describeState(group: GroupLag, position: Position, writtenAt: number | undefined): Text {
  const { committed, problem = group.sample.problem } = findRow(group.sample, position) ?? {};
  if (committed === undefined) return problem ? text("unknown") : text("no commit in this partition");
  const crossing = group.findCrossing?.(position);
  if (committed > position.offset) {
    if (!crossing || crossing.to <= position.offset) return text("committed");
    const isExact = crossing.after === undefined && !crossing.isFolded;
    return isExact
      ? text("committed at {0}", clockTime(crossing.at))
      : text("committed by {0}", clockTime(crossing.until));
  }
  // A share group acknowledges single records beyond its start offset.
  if (group.sample.type === "share") return text("unknown");
  const since = crossing && crossing.to <= position.offset ? crossing.at : writtenAt;
  return since === undefined ? text("waits") : text("waits since {0}", clockTime(since));
}

function describeOwner({ sample, names }: GroupLag, position: Position): Text {
  const { members, phase, query, isSimple } = sample;
  if (query || isSimple) return text("members unknown");
  if (isMemberless(phase)) return text("no members");
  if (phase === "rebalancing") return text("rebalancing");
  const id = findRow(sample, position)?.member;
  const owner = members?.find((member) => member.id === id);
  if (owner) return text("{0} has its partition", nameMember(owner, names));
  return members ? text("no member has its partition") : text("members unknown");
}
