import type { Address } from "../../../core/address";
import type { EditPlan } from "../../../core/contract/edit";
import type { ImportFormat, ImportInput, ImportOptions } from "../../../core/contract/transfer";
import { FORMAT_TITLES, listImportFormats } from "../../../core/edits/import-formats";
import { Failure } from "../../../core/failure";
import { advise, type Text, text } from "../../../core/text";
import { invalid } from "../../../systems/kit/edits";
import { BadLine } from "../../../systems/kit/transfer/lines";
import type { Observer } from "../../observer";
import { planEdit } from "../plan-edit";
import { explainLine } from "./explain-line";

/** Checks an input, and plans to write it. Nothing changes until the plan is applied. */
export function planImport(
  observer: Observer,
  target: Address,
  input: ImportInput,
  options: ImportOptions,
  signal: AbortSignal,
): Promise<EditPlan> {
  return planEdit(observer, target, signal, async (source) => {
    const { name, summary } = input;
    const system = observer.connection(target)?.system ?? "";
    if (!source.import)
      throw new Failure({
        code: "unsupported",
        what: text("Only Redis keys, Kafka records and MongoDB documents can be imported."),
      });
    if (summary && summary.system !== system)
      throw invalid(text("{0} is an export of {1}, but this connection is to {2}.", name, summary.system, system));
    checkFormat(input, system, options.as);
    let guess: Text | undefined;
    const onFormat = (format: ImportFormat) => {
      // Both the name and the outline speak for a records file, so a mistake in it is no sign of another format.
      guess = format === "records" ? undefined : describeFormat(system, format);
      options.onFormat?.(format);
    };
    const plan = await source.import(target, input, { ...options, onFormat }, signal).catch(async (error: unknown) => {
      if (!(error instanceof BadLine)) throw error;
      const explained = await explainLine(error, input, system, guess, signal);
      if (!options.produce) throw explained;
      throw invalid(
        text("Line {0} of {1} cannot be produced, so nothing was written.", `${error.line}`, name),
        explained.why,
      );
    });
    const lack =
      summary?.complete === false && text("The export lacks some items of its source. {0}", summary.gaps[0] ?? "");
    return { ...plan, sideEffects: [...[lack, guess].flatMap((line) => line || []), ...plan.sideEffects] };
  });
}

function checkFormat({ name, summary }: ImportInput, system: string, format: ImportFormat | undefined): void {
  if (format === undefined) return;
  const formats = listImportFormats(system);
  if (summary && format !== "export") throw invalid(text("{0} is an export, which has no other format.", name));
  if (!summary && !formats.includes(format))
    throw invalid(
      text("This connection cannot read {0} as {1}.", name, FORMAT_TITLES[format]),
      text("Choose one of: {0}", formats.join(", ")),
    );
}

const describeFormat = (system: string, format: ImportFormat): Text =>
  advise(
    text(
      "The file is read as {0}. If that is wrong, “Import As…” then offers: {1}.",
      FORMAT_TITLES[format],
      listImportFormats(system)
        .filter((other) => other !== format)
        .join(", "),
    ),
    { outside: "The file is read as {0}. If that is wrong, --as takes: {1}." },
  );
