// The edit that registers a schema file, after those of its imports that the registry does not have.
import { type Address, child } from "../../../core/address";
import type { EditOutcome } from "../../../core/contract/edit";
import type { LocalSchema } from "../../../core/contract/schemas";
import { ONLY_ADDS } from "../../../core/edits/edit-plan";
import { noUndo } from "../../../core/edits/undo";
import { asFailure, Failure } from "../../../core/failure";
import { joinSentences, type Text, text } from "../../../core/text";
import { layOutForDiff } from "../../../decoders/schemas/compare-schemas";
import { type EditDraft, invalid, Tally } from "../../kit/edits";
import { formatLevel } from "../registry/compatibility-level";
import type { SubjectVersion } from "../registry/subjects";
import { SCHEMAS } from "../target";
import { addVersion } from "./add-version";
import { findLatest, type RegistryCall } from "./candidate";
import { describeFilelessImports, describeRelation, describeVerdict, isIncompatible } from "./check";
import { compareWithRegistry } from "./compare";
import { type Comparison, listInOrder, toCandidate } from "./comparison";
import { assertValidProto } from "./proto-check";

/** @param at the connection */
export async function draftRegistration(
  call: RegistryCall,
  at: Address,
  schema: LocalSchema,
  subject: string,
): Promise<EditDraft<RegistryCall>> {
  const main = await compareWithRegistry(call, schema, subject);
  if (main.equal) throw invalid(text("There is nothing to register."), describeRelation(main));
  const all = listInOrder(main);
  const pending = all.filter(({ equal }) => !equal);
  const refused = pending.find(isIncompatible);
  if (refused) throw incompatible(refused);
  if (pending.length > 1) for (const one of pending) assertValidProto(one.schema);
  const used = all.flatMap(({ schema: { path }, subject: own, equal }) =>
    equal ? text("The import {0} is already registered, as v{1} of {2}.", path, equal.version, own) : [],
  );
  return {
    question: main.latest
      ? text("Register {0} as a new version of {1}?", schema.path, subject)
      : text("Register {0} as the new subject {1}?", schema.path, subject),
    summary: main.latest
      ? text("It follows v{0}. Producers that use the latest version will switch to it.", main.latest.version)
      : text("Its compatibility level will be {0}.", formatLevel(main.level)),
    destroys: ONLY_ADDS,
    undo: noUndo(text("Records may refer to a schema as soon as it is registered.")),
    sideEffects: [],
    writes: [],
    warnings: [
      ...describeVerdict(main),
      ...pending.slice(0, -1).map(describeImport),
      ...(pending.length > 1
        ? [text("Imports stay registered even if the registry then refuses {0}.", schema.path)]
        : []),
      ...pending.flatMap(describeFilelessImports),
      text("Target: {0}", call.registry.client.service.name),
    ],
    detail: used,
    review: {
      title: text("Schemas"),
      text: pending.map((one) => `${one.schema.path} → ${one.subject}\n${layOutForDiff(one.schema)}`).join("\n"),
    },
    lacksConditionalWrite: true,
    button: text("Register"),
    run: (applying) => registerAll(applying, at, all),
  };
}

function describeImport(comparison: Comparison): Text {
  const { schema, subject, latest } = comparison;
  const step = latest
    ? text("The import {0} is registered first, as a new version of {1}.", schema.path, subject)
    : text("The import {0} is registered first, as the new subject {1}.", schema.path, subject);
  return describeVerdict(comparison).reduce(joinSentences, step);
}

const incompatible = (comparison: Comparison): Failure =>
  new Failure({
    code: "invalid",
    what: text("{0} was not registered under {1}.", comparison.schema.path, comparison.subject),
    why: describeVerdict(comparison).reduce(joinSentences),
    fix: text("Correct the file, or choose another subject. “Check Against Registry…” shows the difference."),
  });

/** A registry has no transactions, so imports stay registered if a later step fails. Another attempt reuses them. */
async function registerAll(call: RegistryCall, at: Address, all: readonly Comparison[]): Promise<EditOutcome> {
  const refuse = (subject: string) =>
    text("The subject {0} has changed in the meantime, so nothing was registered.", subject);
  for (const comparison of all) await assertUnchanged(call, comparison, refuse(comparison.subject));
  const added = new Map<Comparison, SubjectVersion>();
  const tally = new Tally();
  let hasFailed = false;
  for (const comparison of all.filter(({ equal }) => !equal)) {
    const { schema, subject } = comparison;
    const candidate = toCandidate(comparison, added);
    if (!candidate || hasFailed || call.signal.aborted) {
      tally.leave(text("{0} was not registered under {1}.", schema.path, subject));
      continue;
    }
    tally.change(...listRows(at, subject));
    try {
      const changed = text(
        "The subject {0} has changed in the meantime, so {1} was not registered.",
        subject,
        schema.path,
      );
      const compare = () => assertUnchanged(call, comparison, changed);
      added.set(comparison, await addVersion(call, candidate, schema.path, compare));
    } catch (error) {
      tally.fail(asFailure(error));
      hasFailed = true;
    }
  }
  const done = [...added].map(([{ schema, subject }, { version, id }]) =>
    text("{0} is registered as v{1} of {2}, with the ID {3}.", schema.path, version, subject, id ?? text("unknown")),
  );
  return tally.outcome(done.toReversed());
}

async function assertUnchanged(call: RegistryCall, { subject, latest }: Comparison, what: Text): Promise<void> {
  const now = await findLatest(call, subject);
  if (now?.version === latest?.version && now?.text === latest?.text) return;
  throw new Failure({
    code: "changed",
    what,
    fix: text("Check the file against the registry again."),
  });
}

/** A subject is listed below the connection, and below the topic that it is named after. */
function listRows(at: Address, subject: string): readonly Address[] {
  const [, topic] = /^(.+)-(?:key|value)$/.exec(subject) ?? [];
  const lists = [child(at, SCHEMAS), ...(topic ? [child(at, "topics", topic, SCHEMAS)] : [])];
  return lists.flatMap((list) => [list, child(list, subject)]);
}
