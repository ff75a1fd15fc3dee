import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { EditInput } from "../../../core/contract/edit";
import { Failure, formatReason, isFailure, orFailure } from "../../../core/failure";
import { count, inEnglish, plural, text } from "../../../core/text";
import { nameSources } from "../../../core/wording/dead-letter-text";
import { inSense } from "../../../core/wording/in-sense";
import { type CheckedDraft, checked, endsAll, invalid, typed } from "../../kit/edits";
import { Channel } from "../client/channel";
import { type Queue, queuesOfVhost } from "../client/queues";
import { findDeadLetterSources, toQueueId } from "../dead-letters/sources";
import {
  type QueueTarget,
  queueAt,
  type RabbitEditContext,
  type RabbitEditKind,
  recounted,
  settingsChanged,
} from "./context";
import { dropsAtMaxLength, readSource } from "./limits";
import { USER_ID } from "./move";
import { assertNoConversion, checkTarget, type Move, possibleLoss } from "./move-checks";
import { Mover } from "./mover";
import { Republisher } from "./republisher";
import { ReturnChecks } from "./return-checks";
import { ReturnRoutes } from "./return-routes";

const COUNT: EditInput = {
  name: "count",
  type: "text",
  label: inSense("count", text("Messages")),
  help: text("Enter “all”, or how many to send back from the head of the queue."),
  fallback: "all",
  check: (answer) =>
    /^(all|[1-9]\d{0,14})$/i.test(answer.trim()) ? undefined : text("must be “all” or a number above 0"),
};

/** Sends dead letters back to the queues that they came from. */
export const sendingBack: RabbitEditKind = {
  async form(context, addresses) {
    await listOrigins(context, await readSource(context, await queueAt(context, addresses)));
    return [COUNT, USER_ID];
  },

  async draft(context, addresses, answers) {
    const wanted = Number(checked(answers, [COUNT], "count")) || Number.POSITIVE_INFINITY;
    const queue = await queueAt(context, addresses);
    const planned = await checkOrigins(
      context,
      queue,
      await listOrigins(context, queue),
      typed(answers, "userId") === "header",
    );
    const connection = await context.openAmqp(queue.vhost);
    const ready = await new Channel(connection).countReady(queue.name).finally(() => connection.close());
    if (!ready) throw invalid(text("{0} has no ready messages.", queue.shownName));
    return plan({ ...queue, ready }, planned, Math.min(wanted, ready));
  },
};

/** The names of the queues that the messages can have come from. */
async function listOrigins({ api, signal }: RabbitEditContext, queue: Queue): Promise<readonly string[]> {
  const id = toQueueId(queue);
  const names = (await findDeadLetterSources(api, await queuesOfVhost(api, queue.vhost, signal), signal)).get(id);
  if (names) return names;
  throw invalid(
    text("No queue is known to send its dead letters to {0}.", id),
    text("Use “Move Messages…” to choose a target."),
  );
}

/** Checks each queue as the target of a move. One that would drop messages does not hold up those of the others. */
async function checkOrigins(context: RabbitEditContext, queue: Queue, names: readonly string[], renameUserId: boolean) {
  const source = await readSource(context, queue);
  await assertNoConversion(context, source);
  const origins = new Map<string, Move | Failure>();
  for (const to of names) {
    const origin = await checkTarget(context, source, { to, useOriginalRoute: true, renameUserId }).catch(
      orFailure(context.signal),
    );
    if (isFailure(origin) && endsAll(origin)) throw origin;
    origins.set(to, origin);
  }
  const moves = [...origins.values()].flatMap((origin) => (isFailure(origin) ? [] : origin));
  if (!moves.length) throw [...origins.values()][0];
  const effects = new Map(moves.flatMap(({ sideEffects }) => sideEffects).map((one) => [inEnglish(one), one]));
  const destroys = possibleLoss(
    source,
    moves.map(({ target }) => target),
  );
  return { source, origins, renameUserId, risks: { destroys, sideEffects: [...effects.values()] } };
}

/** @param limit the confirmed number, which ends the run before the messages that fail again and join the end of the queue */
function plan(
  queue: QueueTarget & { readonly ready: number },
  planned: Awaited<ReturnType<typeof checkOrigins>>,
  limit: number,
  moveId = randomUUID(),
): CheckedDraft<RabbitEditContext> {
  const { vhost, name, shownName, address, ready } = queue;
  const names = [...planned.origins.keys()];
  const to = nameSources(names);
  return {
    question:
      limit < ready
        ? plural(
            limit,
            "Send the first of {1} messages back to {2}?",
            "Send the first {0} of {1} messages back to {2}?",
            count(ready),
            to,
          )
        : plural(limit, "Send 1 message back to {1}?", "Send {0} messages back to {1}?", to),
    summary: text("Each leaves {0} for the queue that it came from, and reaches no other.", shownName),
    ...planned.risks,
    lacksConditionalWrite: [...planned.origins.values()].some((one) => !isFailure(one) && dropsAtMaxLength(one.target)),
    writes: [],
    warnings: [
      ...[...planned.origins].flatMap(([origin, refusal]) =>
        isFailure(refusal) ? text("The messages from {0} stay: {1}", shown(origin), refusal.why ?? refusal.what) : [],
      ),
      text(
        "A message stays if its queue is full, gone or unknown, if it could stop a delay queue, or if its next rejection would lead elsewhere.",
      ),
      text("If the connection breaks, some may be in both queues."),
    ],
    detail: [
      text(
        "A message takes its original exchange if that leads to no other queue, and otherwise the default exchange.",
      ),
      text("It keeps its routing key, unless that would send it to another queue of that name."),
    ],
    button: text("Send Back"),
    async run(context, progress) {
      const { api, openAmqp, signal, top, peeked } = context;
      const { source, origins, risks, renameUserId } = await checkOrigins(context, queue, names, planned.renameUserId);
      if (!isDeepStrictEqual(risks, planned.risks)) throw settingsChanged();
      const publisher = new Republisher(source, await api.object("GET /api/whoami", [], signal), renameUserId, moveId);
      const routes = new ReturnRoutes(new ReturnChecks(context, vhost), origins);
      const mover = new Mover(new Channel(await openAmqp(vhost)), publisher, routes, limit);
      const step = text("{0} to {1}", shownName, to);
      const {
        moved,
        arrived,
        left = 0,
        failed,
        warnings,
      } = await mover.run(signal, (fraction) => progress({ text: step, fraction }));
      if (moved) {
        peeked.forgetPeek(vhost, name);
        await recounted(context, queue, ready - moved, progress);
      }
      const done = [...arrived].map(([target, sent]) =>
        plural(sent, "Sent 1 message back to {1}.", "Sent {0} messages back to {1}.", target.shownName),
      );
      return {
        done: moved || left || failed.length ? done : [text("No message was sent back.")],
        warnings,
        failed:
          moved && left ? failed.map((failure, at) => (at ? failure : leadWithCount(failure, moved, left))) : failed,
        left:
          left > 0
            ? [
                plural(
                  left,
                  "1 message was not sent back, and stays in {1}.",
                  "{0} messages were not sent back, and stay in {1}.",
                  shownName,
                ),
              ]
            : [],
        changed: [address, ...[...arrived.keys()].map((target) => child(top, vhost, "queues", target.name))],
        ...(left > 0 && !failed.length && { rest: plan({ ...queue, ready: ready - moved }, planned, left, moveId) }),
      };
    },
  };
}

/** A report begins with its first failure, which alone would hide that other messages have gone back. */
const leadWithCount = (failure: Failure, moved: number, left: number): Failure =>
  new Failure({
    code: failure.code,
    what: text("Only {0} of {1} messages went back.", count(moved), count(moved + left)),
    why: formatReason(failure),
    fix: failure.fix,
  });
