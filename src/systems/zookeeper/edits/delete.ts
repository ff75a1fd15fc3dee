import type { EditStep } from "../../../core/contract/edit";
import { knownLoss } from "../../../core/edits/edit-plan";
import { Failure, hasCode, isFailure, isOutcomeUnknown } from "../../../core/failure";
import { count, plural, size, text } from "../../../core/text";
import { portion } from "../../../core/wording/quantity";
import { invalid, Meter, reviewNames, Tally, unsure } from "../../kit/edits";
import type { Client } from "../client/client";
import { exists, getChildren, remove, type Stat } from "../client/requests";
import { namesIn, pathBelow, type ZnodePath } from "../tree/target";
import {
  above,
  changedMeanwhile,
  isSameZnode,
  selectedZnode,
  shownZnode,
  type Target,
  type ZnodeEditContext,
  type ZnodeEditKind,
} from "./context";

/** znodes that are deleted by one edit, and by one request */
const MAX_ZNODES = 100_000;
const MAX_BATCH_ZNODES = 500;

interface Found extends Stat {
  readonly path: ZnodePath;
}

/** Deletes znodes with everything below them, the deepest first, each only if it still has the version that was listed. */
export const deletion: ZnodeEditKind = {
  async form() {
    return [];
  },

  async draft({ client, signal }, addresses) {
    const targets = outermost(addresses.map((address) => selectedZnode([address])));
    const [first, other] = targets;
    if (!first) throw invalid(text("Choose one znode."));
    if (targets.some(({ path }) => path === "/")) throw invalid(text("The root cannot be deleted."));
    const found = await below(client, targets, signal);
    const bytes = size(found.reduce((sum, znode) => sum + znode.size, 0));
    const ephemeral = found.filter(({ session }) => session !== undefined).length;
    return {
      question: other ? text("Delete {0} znodes?", count(targets.length)) : text("Delete {0}?", shownZnode(first.path)),
      destroys: knownLoss(
        found.length === 1
          ? text("Deletes 1 znode with {0} of data.", bytes)
          : text("Deletes {0} znodes with {1} of data.", count(found.length), bytes),
        ...(ephemeral
          ? [
              plural(
                ephemeral,
                "1 znode is ephemeral. Its client loses the corresponding lock or registration.",
                "{0} znodes are ephemeral. Their clients lose the corresponding locks or registrations.",
              ),
            ]
          : []),
      ),
      // The server compares only the version, which a znode that was created again can have too.
      lacksConditionalWrite: true,
      sideEffects: [],
      writes: [],
      warnings: [text("This cannot be undone.")],
      detail: [],
      button: text("Delete"),
      review: reviewNames(
        text("Znodes to delete"),
        found.map(({ path }) => shownZnode(path)),
      ),
      run: (context, progress) => deleteAll(context, targets, found, progress),
    };
  },
};

/** Without those that are below another one. */
const outermost = (targets: readonly Target[]): readonly Target[] =>
  targets.filter(
    ({ path }, index) =>
      !targets.some((other, at) => path.startsWith(`${other.path}/`) || (other.path === path && at < index)),
  );

/** The znodes and all below them, parents first. */
async function below(client: Client, targets: readonly Target[], signal: AbortSignal): Promise<readonly Found[]> {
  const paths = targets.map(({ path }) => path);
  const found: Found[] = [];
  for (let done = 0, next = paths; done < paths.length; done += next.length) {
    next = paths.slice(done, done + MAX_BATCH_ZNODES);
    for (const [index, response] of (await client.ask(next.map(getChildren), signal)).entries()) {
      const path = next[index] ?? "";
      if (hasCode(response, "notFound") && done + index >= targets.length) continue;
      if (isFailure(response)) throw response;
      found.push({ path, ...response.stat });
      for (const name of response.names) paths.push(pathBelow(path, name));
    }
    if (paths.length > MAX_ZNODES)
      throw invalid(text("There are more than {0} znodes in the subtree: delete them in batches.", count(MAX_ZNODES)));
  }
  return found;
}

async function deleteAll(
  { client, signal }: ZnodeEditContext,
  targets: readonly Target[],
  found: readonly Found[],
  progress: (step: EditStep) => void,
) {
  const tally = new Tally();
  const meter = new Meter(progress, found.length);
  // What was sent is not cancelled, so that its outcome is known.
  const { signal: never } = new AbortController();
  const deepestFirst = [...found].sort((one, other) => namesIn(other.path).length - namesIn(one.path).length);
  const leave = (left: number) => {
    if (left) tally.leave(text("Did not delete {0}.", portion(left, found.length, "znodes")));
  };
  let gone = 0;
  tally.change(...targets.flatMap(({ address }) => [above(address), address]));
  for (let done = 0; done < found.length; done += MAX_BATCH_ZNODES) {
    if (signal.aborted) {
      leave(found.length - done);
      break;
    }
    const next = deepestFirst.slice(done, done + MAX_BATCH_ZNODES);
    const sent: Found[] = [];
    try {
      const now = await client.ask(
        next.map(({ path }) => exists(path)),
        never,
      );
      for (const [index, one] of next.entries()) {
        const stat = now[index];
        if (hasCode(stat, "notFound")) gone++;
        else if (stat && !isFailure(stat) && !isSameZnode(stat, one)) tally.fail(changedMeanwhile(one.path));
        else sent.push(one);
      }
      const responses = await client.ask(
        sent.map(({ path, version }) => remove(path, version)),
        never,
      );
      for (const [index, response] of responses.entries()) {
        if (hasCode(response, "notFound")) gone++;
        else if (isFailure(response)) tally.fail(deleteFailure(response, sent[index]?.path ?? ""));
        else tally.succeeded++;
      }
    } catch (error) {
      if (!isFailure(error)) throw error;
      const [first, ...more] = sent.map(({ path }) => shownZnode(path));
      const names = first && more.length ? text("{0} and {1} more", first, count(more.length)) : first;
      tally.fail(names ? unsure(error, names) : error);
      leave(found.length - done - (isOutcomeUnknown(error) ? sent.length : 0));
      break;
    }
    meter.add(next.length, () => text("Deleting {0}", shownZnode(next.at(-1)?.path ?? "")));
  }
  return tally.outcome([
    ...(tally.succeeded ? [plural(tally.succeeded, "1 znode was deleted.", "{0} znodes were deleted.")] : []),
    ...(gone ? [plural(gone, "1 znode was already gone.", "{0} znodes were already gone.")] : []),
  ]);
}

/** ZooKeeper checks the delete permission on the parent. */
function deleteFailure(failure: Failure, path: ZnodePath): Failure {
  if (failure.code !== "denied") return failure;
  const what = text("The ACL of its parent does not allow deleting {0}.", shownZnode(path));
  return new Failure({ code: "denied", what, fix: failure.fix, cause: failure });
}
