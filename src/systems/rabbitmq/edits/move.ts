import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { child } from "../../../core/address";
import type { EditInput } from "../../../core/contract/edit";
import { plural, text } from "../../../core/text";
import { type CheckedDraft, invalid, required, typed } from "../../kit/edits";
import { Channel } from "../client/channel";
import {
  type QueueTarget,
  queueAt,
  type RabbitEditContext,
  type RabbitEditKind,
  recounted,
  settingsChanged,
} from "./context";
import { assertRoom, delayNotes, dropsAtMaxLength, readSource } from "./limits";
import { withLiveCounts } from "./live-counts";
import { checkMove, type Move } from "./move-checks";
import { MoveRoutes } from "./move-routes";
import { Mover } from "./mover";
import { Republisher } from "./republisher";
import { ReturnChecks } from "./return-checks";

const TARGET: EditInput = {
  name: "to",
  type: "text",
  label: text("Target Queue"),
  help: text("The name of the target queue, in the same virtual host."),
  check: (answer) => (answer === "" ? text("is empty") : undefined),
};

const ROUTE: EditInput = {
  name: "route",
  type: "choice",
  label: text("Routing"),
  options: [
    { value: "queue", label: text("Directly to the Queue"), detail: text("The queue name replaces the routing key.") },
    {
      value: "original",
      label: text("Original Exchange and Routing Key"),
      detail: text("For dead letters of the target queue, if their route reaches no other queue."),
    },
  ],
};

export const USER_ID: EditInput = {
  name: "userId",
  type: "choice",
  label: text("Another User's user_id"),
  optional: true,
  isAdvanced: true,
  options: [
    {
      value: "keep",
      label: text("Keep the Property"),
      detail: text("Such a message is not moved unless you have the tag “impersonator”."),
    },
    {
      value: "header",
      label: text("Move to a Header"),
      detail: text("Another user's user_id becomes the header x-original-user-id."),
    },
  ],
};

/** Moves as many messages as the plan has counted to another queue. */
export const moving: RabbitEditKind = {
  async form(context, addresses) {
    await readSource(context, await queueAt(context, addresses));
    return [TARGET, ROUTE, USER_ID];
  },

  async draft(context, addresses, answers) {
    const queue = await queueAt(context, addresses);
    const to = required(answers, "to");
    if (to === queue.name) throw invalid(text("{0} is the source queue.", to));
    const move = await checkMove(context, queue, {
      to,
      useOriginalRoute: typed(answers, "route") === "original",
      renameUserId: typed(answers, "userId") === "header",
    });
    const ready = (await withLiveCounts(context, [move.source]))[0]?.ready;
    assertRoom(move.target, ready ?? 0);
    return plan({ ...queue, ready }, move);
  },
};

function plan(queue: QueueTarget, planned: Move, moveId = randomUUID()): CheckedDraft<RabbitEditContext> {
  const { shownName, vhost, address, ready } = queue;
  const { destroys, sideEffects, to } = planned;
  const { shownName: target, consumers } = planned.target;
  return {
    question: text("Move the messages from {0} to {1}?", shownName, target),
    destroys,
    lacksConditionalWrite: dropsAtMaxLength(planned.target),
    sideEffects,
    writes: [],
    warnings: [
      ready === undefined
        ? text("The number of ready messages is unknown.")
        : plural(ready, "1 message was ready at the last count.", "{0} messages were ready at the last count."),
      ...(consumers
        ? [
            plural(
              consumers,
              "1 consumer will receive them immediately.",
              "{0} consumers will receive them immediately.",
            ),
          ]
        : []),
      ...delayNotes([planned.target]),
      text(
        "Each is removed from {0} only after {1} has confirmed it. If the connection breaks, some may be in both.",
        shownName,
        target,
      ),
    ],
    detail: [],
    button: text("Move"),
    async run(context, progress) {
      const { api, openAmqp, signal, top } = context;
      const move = await checkMove(context, queue, planned);
      if (!isDeepStrictEqual([move.destroys, move.sideEffects], [destroys, sideEffects])) throw settingsChanged();
      const publisher = new Republisher(
        move.source,
        await api.object("GET /api/whoami", [], signal),
        move.renameUserId,
        moveId,
      );
      const routes = new MoveRoutes(new ReturnChecks(context, vhost), move);
      const mover = new Mover(new Channel(await openAmqp(vhost)), publisher, routes, ready);
      const message = text("{0} to {1}", shownName, target);
      const {
        moved,
        left = 0,
        surplus,
        failed,
        warnings,
      } = await mover.run(signal, (fraction) => progress({ text: message, fraction }));
      if (moved) context.peeked.forgetPeek(vhost, queue.name);
      if (moved) await recounted(context, queue, left + surplus, progress);
      return {
        done:
          moved || !failed.length
            ? [plural(moved, "Moved 1 message to {1}.", "Moved {0} messages to {1}.", target)]
            : [],
        warnings: [
          ...warnings,
          ...(surplus
            ? [
                plural(
                  surplus,
                  "1 message arrived after the plan, and stays in {1}.",
                  "{0} messages arrived after the plan, and stay in {1}.",
                  shownName,
                ),
              ]
            : []),
        ],
        failed,
        left: left > 0 ? [plural(left, "1 message is still in {1}.", "{0} messages are still in {1}.", shownName)] : [],
        changed: [address, child(top, vhost, "queues", to)],
        ...(left > 0 && !failed.length ? { rest: plan({ ...queue, ready: left }, move, moveId) } : {}),
      };
    },
  };
}
