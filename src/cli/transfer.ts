import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { expandHome } from "../connections/expand-home";
import { type Address, formatAddress } from "../core/address";
import type { EditOutcome, EditStep } from "../core/contract/edit";
import { isComplete, warningLines } from "../core/coverage";
import { planLines } from "../core/edits/edit-plan";
import { adviseOn, listKinds } from "../core/edits/side-losses";
import { isFailure, paragraph, renderFailure } from "../core/failure";
import { withoutSecrets } from "../core/secrets/known-secrets";
import type { RenderText, Text } from "../core/text";
import { createRenderer } from "../core/text";
import { nameContainers } from "../observer/edits/name-containers";
import { exportItems, findTrace } from "../observer/edits/transfer/export-items";
import { openImportFile } from "../observer/edits/transfer/import-file";
import { planImport } from "../observer/edits/transfer/plan-import";
import { selectItems } from "../observer/edits/transfer/select-items";
import { withTemporaryFolder } from "../observer/edits/transfer/temporary-folder";
import { withSuggestion } from "../observer/operations/absent-place";
import { parseInput } from "../observer/operations/input";
import { SEARCH_INPUT } from "../observer/operations/query-input";
import { resolveLink } from "../observer/operations/run";
import type { ImportArguments, Invocation } from "./arguments";
import { EXIT } from "./exit-codes";
import { flush, type Io } from "./io";
import type { Target } from "./open-target";
import { escapeJson, printError, printNote, printWarning } from "./output/messages";
import type { ProgressLine } from "./output/progress";
import { formatParagraph } from "./output/table";
import type { Terminal } from "./output/terminal";
import { formatAmount } from "./output/values";
import { UsageError } from "./usage-error";

/** The commands `export` and `import`. They are no operations, so neither the API nor an agent can reach them. */
export class Transfer {
  private readonly render: RenderText;

  constructor(
    private readonly target: Target,
    private readonly io: Io,
    private readonly terminal: Terminal,
    private readonly progress: ProgressLine,
  ) {
    const render = createRenderer(target.frontEnd.audience ?? "commandLine");
    this.render = (part) => withoutSecrets(render(part));
  }

  async run(invocation: Invocation): Promise<number> {
    try {
      const address = resolveLink(this.target.link, "address", this.target.frontEnd);
      const running = invocation.import ? this.import(address, invocation.import) : this.export(address, invocation);
      return await running.catch(
        withSuggestion({ observer: this.target.observer, address, signal: this.io.signal }, invocation.options),
      );
    } catch (error) {
      throw isFailure(error) ? renderFailure(error, this.render) : error;
    }
  }

  private async export(address: Address, { options }: Invocation): Promise<number> {
    const { terminal, render } = this;
    const { observer } = this.target;
    const { stdout, signal } = this.io;
    this.progress.update("Reading…");
    const selection = await selectItems(observer, address, parseInput(SEARCH_INPUT, options), signal);
    const trace = selection.allowTrace ? undefined : await findTrace(observer, selection.places[0], signal);
    if (trace) throw new UsageError(`Nothing was exported. ${render(trace)} Add --allow-trace to accept that.`);
    const write = (bytes: Uint8Array) => {
      if (terminal.out.isTerminal) this.progress.clear();
      terminal.out.write(terminal.out.isTerminal ? escapeJson(Buffer.from(bytes).toString()) : bytes);
      return flush(stdout, signal);
    };
    const coverage = await exportItems(observer, selection, { write, progress: this.showStep }, signal);
    this.progress.clear();
    printNote(`Exported ${formatAmount(coverage.read, "item")}.`, terminal);
    for (const hint of await selection.explain(coverage.read)) printWarning("hint", render(hint), terminal);
    for (const line of warningLines(coverage)) printWarning("partial", render(line), terminal);
    return isComplete(coverage) ? EXIT.complete : EXIT.partial;
  }

  private async import(address: Address, given: ImportArguments): Promise<number> {
    const { observer } = this.target;
    const { signal, openInput } = this.io;
    const { production, access, name } = observer.profiles.byId(address.profile) ?? {};
    if (production)
      throw new UsageError(`The profile “${name}” is marked as production, to which the command line never writes.`);
    if (access !== "edit")
      throw new UsageError(`The profile “${name}” is read-only. Set "access": "edit" in it to import.`);
    if (given.file !== "-") return this.importFile(address, { ...given, file: expandHome(given.file) });
    const stdin = openInput?.();
    if (!stdin || stdin.isTTY) throw new UsageError("The file - is standard input. Pipe the data into import.");
    // An import reads its input several times, and checks all of it before it writes.
    return withTemporaryFolder(async (folder) => {
      const file = join(folder, "input");
      await pipeline(stdin, createWriteStream(file, { mode: 0o600 }), { signal });
      return this.importFile(address, { ...given, file }, "standard input");
    });
  }

  private async importFile(
    address: Address,
    { file, isConfirmed, accepted, ...options }: ImportArguments,
    name?: string,
  ): Promise<number> {
    const { observer } = this.target;
    const { signal } = this.io;
    let isChecking = true;
    const onRead = (fraction: number) =>
      isChecking && this.progress.update(`Checking the file… ${Math.floor(100 * fraction)}%`);
    const input = await openImportFile(file, signal, { name, onRead });
    const onResumable = (advice: Text) => {
      this.progress.clear();
      printWarning("note", this.render(advice), this.terminal);
    };
    const plan = await planImport(observer, address, input, { ...options, onResumable }, signal);
    isChecking = false;
    this.print([plan.question, ...planLines(plan), ...(await nameContainers(observer, address))]);
    if (plan.skipsExisting) printWarning("hint", "--replace overwrites existing items.", this.terminal);
    if (isConfirmed) return this.report(await plan.apply(this.showStep, signal, undefined, accepted));
    for (const kind of listKinds(plan.sideLosses))
      if (!accepted.includes(kind)) printWarning("hint", this.render(adviseOn(kind, plan.sideLosses)), this.terminal);
    printNote(`Nothing was written. Add --yes to write to ${formatAddress(address)}.`, this.terminal);
    return EXIT.complete;
  }

  /** Also after an interruption, since the user has to know what was written. */
  private report({ done, warnings = [], failed, left }: EditOutcome): number {
    const { terminal, render } = this;
    this.print([...done, ...warnings]);
    for (const failure of failed)
      printError(`${failure.unconfirmed ? "Not confirmed: " : ""}${paragraph(failure, render)}`, terminal);
    for (const line of left) printWarning("partial", render(line), terminal);
    return failed.length ? EXIT.failure : left.length ? EXIT.partial : EXIT.complete;
  }

  private print(lines: readonly Text[]): void {
    const { out } = this.terminal;
    this.progress.clear();
    out.writeLines(lines.flatMap((line) => formatParagraph(this.render(line), 0, out)));
  }

  private readonly showStep = ({ text, fraction }: EditStep): void => {
    if (!this.terminal.err.isInteractive) return;
    this.progress.update(this.render(text) + (fraction === undefined ? "" : ` (${Math.floor(100 * fraction)}%)`));
  };
}
