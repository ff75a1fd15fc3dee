import { type Address, shownPath } from "../../core/address";
import { clip, shown } from "../../core/bytes";
import type { ConsoleResponse } from "../../core/contract/console";
import { gapText } from "../../core/coverage";
import { paragraph } from "../../core/failure";
import { type RenderText, text } from "../../core/text";
import type { ScriptStep, StepResult } from "../../observer/edits/console/run-script";

/** The most lines or keys of a step that the transcript repeats, and the most characters of each. */
const MAX_REPEATED = 10;
const MAX_REPEATED_LENGTH = 200;

/** The offer to read a large key in pages. */
export interface PagedOffer {
  readonly offset: number;
  readonly key: Address;
  readonly hasEntries: boolean;
}

/** A run in a document. Its links and offers count from `start`. */
export interface PlacedRun {
  readonly run: Transcript;
  readonly start: number;
}

/** Joins runs to a document that names a target only where it differs from the one above. */
export function joinRuns(
  runs: readonly Transcript[],
  format: (run: Transcript) => string,
): { readonly text: string; readonly placed: readonly PlacedRun[] } {
  let joined = "";
  let heading = "";
  const placed = runs.map((run) => {
    const repeated = run.text.startsWith(heading) ? heading.length : 0;
    const start = joined.length - repeated;
    joined += format(run).slice(repeated);
    heading = run.heading ?? heading;
    return { run, start };
  });
  return { text: joined, placed };
}

/** The text of one run: each command after `>`, its response as JSON, remarks after `//`, and problems after `!`. */
export class Transcript {
  text = "";
  readonly links: ConsoleResponse["links"][number][] = [];
  readonly offers: PagedOffer[] = [];
  /** The heading that applies at the end of the text. */
  heading: string | undefined;

  /** @param formatHeading Returns the name of a target for its heading. */
  constructor(
    private readonly words: RenderText,
    private readonly formatHeading: (target: Address) => string,
  ) {}

  add({ lines, target, result }: ScriptStep): void {
    const heading = target && lines.length ? `# ${shown(this.formatHeading(target))}\n` : this.heading;
    if (heading !== this.heading) this.text += heading;
    this.heading = heading;
    const start = this.text.length;
    for (const line of lines.slice(0, MAX_REPEATED))
      this.addLine(">", clip(line.label ?? line.text.trim(), MAX_REPEATED_LENGTH));
    if (lines.length > MAX_REPEATED) this.addLine(">", "…");
    this.addResult(result.kind === "response" ? { ...result, keys: this.linkKeys(result.keys, start) } : result);
    this.text += "\n";
  }

  /** Links the keys in the command that begins at `start`. Returns those that are not exactly one of its words. */
  private linkKeys(keys: readonly Address[], start: number): readonly Address[] {
    const words = [...this.text.slice(start).matchAll(/"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\S+/g)];
    return keys.filter((address) => {
      const name = shownPath(address.path.slice(1));
      const [word, other] = words.filter(([written]) => written === name);
      if (!word || other) return true;
      this.links.push({ offset: start + word.index, length: name.length, address });
      return false;
    });
  }

  private addResult(result: StepResult): void {
    const { words } = this;
    if (result.kind === "response") this.addResponse(result);
    else if (result.kind === "note") this.addLine("//", words(result.why));
    else if (result.kind === "failed") this.addLine("!", paragraph(result.failure, words));
    else if ("why" in result) this.addLine("!", words(text("Not run: {0}", result.why)));
    if (result.kind !== "tooLarge") return;
    this.offers.push({ offset: this.text.length, key: result.key, hasEntries: result.hasEntries });
    this.addKey(result.key);
  }

  /** Adds a response. Its gaps come first, since the end of a long response is out of sight. */
  private addResponse({ json, links, keys, notes, gaps }: ConsoleResponse): void {
    for (const gap of gaps) this.addLine("!", this.words(gapText(gap)));
    for (const note of notes) this.addLine("//", this.words(note));
    for (const key of keys.slice(0, MAX_REPEATED)) this.addKey(key);
    if (keys.length > MAX_REPEATED) this.addLine("//", "…");
    for (const link of links) this.links.push({ ...link, offset: this.text.length + link.offset });
    this.text += `${json.trimEnd()}\n`;
  }

  private addKey(address: Address): void {
    const name = clip(shownPath(address.path.slice(1)), MAX_REPEATED_LENGTH) || '""';
    this.text += `// ${this.words(text("key"))} `;
    this.links.push({ offset: this.text.length, length: name.length, address });
    this.text += `${name}\n`;
  }

  private addLine(mark: string, line: string): void {
    this.text += `${mark} ${shown(line)}\n`;
  }
}
