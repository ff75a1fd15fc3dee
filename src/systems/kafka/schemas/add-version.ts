import { setTimeout as sleep } from "node:timers/promises";
import { asFailure, Failure, formatReason, isOutcomeUnknown } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { REGISTRY_EDITS } from "../connection/registry-service";
import { isApicurio } from "../registry/client";
import type { SubjectVersion } from "../registry/subjects";
import {
  type Candidate,
  findEqualVersion,
  findLatest,
  type RegistryCall,
  toNormalizeQuery,
  toRequestBody,
} from "./candidate";

/** The pauses before each attempt to read a new version, in milliseconds. Another node of the registry may lag behind. */
const PAUSES = [0, 100, 300, 900];

/**
 * Registers one schema, and reads it back, since most registries respond with its ID alone.
 * @param path names the schema in failures
 * @param compare runs directly before the write, and prevents it by rejecting
 */
export async function addVersion(
  call: RegistryCall,
  candidate: Candidate,
  path: string,
  compare: () => Promise<void>,
): Promise<SubjectVersion> {
  const { registry, signal } = call;
  const { subject } = candidate;
  const sent = isApicurio(registry.client) ? await makeDistinct(call, candidate) : candidate;
  await compare();
  const writer = registry.client.allowing(REGISTRY_EDITS);
  let isAccepted = false;
  try {
    const options = { body: toRequestBody(sent), query: toNormalizeQuery(registry.client, sent) };
    await writer.json("POST /subjects/{subject}/versions", [subject], signal, options);
    isAccepted = true;
    for (const pause of PAUSES) {
      await sleep(pause);
      const found = await findEqualVersion(call, candidate, [await findLatest(call, subject)]);
      if (found) return found;
    }
  } catch (error) {
    const cause = asFailure(error);
    // A registry that times out on its own store responds with status 500, and may still keep the schema.
    const unconfirmed = isAccepted || isOutcomeUnknown(cause) || cause.code === "unavailable";
    throw new Failure({
      code: cause.code,
      what: unconfirmed
        ? text("It is not known whether {0} was registered under {1}.", path, subject)
        : text("{0} was not registered under {1}.", path, subject),
      why: formatReason(cause),
      fix: unconfirmed ? CHECK_AGAIN : (cause.fix ?? adviseOnRefusal(call, candidate, cause)),
      unconfirmed,
      cause,
    });
  } finally {
    writer.close();
    registry.forget();
  }
  throw new Failure({
    code: "unsupported",
    what: text("The registry accepted {0}, but {1} has no version with its text and references.", path, subject),
    fix: isApicurio(registry.client)
      ? text("Apicurio may keep the old references of a text that it knows. Change the file, if only by a blank line.")
      : CHECK_AGAIN,
    unconfirmed: true,
  });
}

const CHECK_AGAIN = text("Check the file against the registry again.");

/**
 * Apicurio 2.3 recognizes a schema by its bytes alone, and would keep the references of the version that has them. If only
 * the references have changed, the text therefore gets one more line break than the latest version.
 */
async function makeDistinct(call: RegistryCall, candidate: Candidate): Promise<Candidate> {
  const latest = candidate.references.length ? await findLatest(call, candidate.subject) : undefined;
  return latest?.text.trimEnd() === candidate.text.trimEnd() ? { ...candidate, text: `${latest.text}\n` } : candidate;
}

/** Apicurio 2.3 refuses some valid schemas, with messages that blame the schema. */
function adviseOnRefusal({ registry }: RegistryCall, candidate: Candidate, { code }: Failure): Text | undefined {
  if (code !== "unsupported" || !isApicurio(registry.client)) return undefined;
  if (candidate.type === "JSON" && !candidate.text.includes('"$schema"'))
    return text("Add “$schema” to the file: Apicurio recognizes a JSON Schema by it.");
  return candidate.references.length
    ? text(
        "Old versions of Apicurio ignore references when they check compatibility. Upgrade it, or put all types into one file.",
      )
    : undefined;
}
