import { isReadable, shown, utf8 } from "../../../core/bytes";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { ProjectedValue, SearchedItem } from "../../../core/contract/search";
import { toWildcard } from "../../../core/names/name-patterns";
import { size, type Text, text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { UNDECODED } from "../../kit/decoded-value";
import { keyValue } from "../../kit/names/name-address";
import { rawContent } from "../../kit/search/read-value";
import type { ByteString } from "../command-files/split-line";
import { fromLatin1 } from "../values/entries";
import { type CommandShape, readShape } from "./command-keys";
import type { LoggedCommand } from "./command-log";
import { MAX_LINE_BYTES, splitWords } from "./monitor-line";

/** The fields that need no decoding, which makes the summary and most filters fast. */
const PLAIN_FIELDS: ReadonlySet<string> = new Set(["command", "pattern", "client", "clientName", "database", "node"]);
/** Further binary arguments of one command stay bytes. */
const MAX_DECODED_ARGUMENTS = 100;
const CUT = text("Only the first {0} of a command are kept.", size(MAX_LINE_BYTES));
/** A command is decoded when its row is written, which is after its step has ended. */
const NEVER = new AbortController().signal;

export interface CommandContext {
  readonly decoder: ValueDecoder;
  /** between the levels of a key */
  readonly delimiter: string;
}

const toText = (word: ByteString): string => (/[^ -~]/.test(word) ? shown(fromLatin1(word)) : word);

/** A command as a filter sees it: a row with the fields that `ProfiledCommand` lists. */
export class CommandItem implements SearchedItem {
  readonly isRow = true;
  readonly headers = [];
  readonly name: string;
  readonly client: string;
  readonly key: Uint8Array | null;
  /** true: the line was cut inside the key, so its name is unknown */
  readonly isKeyCut: boolean;
  private readonly layout: CommandShape;
  /** the key, or the pattern that KEYS asks for */
  private readonly subject: string | undefined;
  private plain: ProjectedValue | undefined;
  private row: Promise<Decoded> | undefined;

  constructor(
    private readonly command: LoggedCommand,
    private readonly context: CommandContext,
  ) {
    // The words are not kept: many short ones take several times the bytes of their line.
    const words = splitWords(command);
    this.layout = readShape(words);
    const { name, keyAt = -1 } = this.layout;
    const key = words[keyAt];
    this.name = toText(name);
    this.client = toText(command.client);
    this.key = key === undefined ? null : fromLatin1(key);
    this.isKeyCut = command.isCut && keyAt === words.length - 1;
    if (name === "KEYS") this.subject = toText(words[1] ?? "");
    else if (key !== undefined) this.subject = /[^ -~]/.test(key) ? keyValue(fromLatin1(key)).name : key;
  }

  get value(): Uint8Array {
    return fromLatin1(this.command.quoted);
  }

  get facts(): SearchedItem["facts"] {
    return new Map([["time", new Date(this.command.time).toISOString()]]);
  }

  get projected(): ProjectedValue {
    this.plain ??= { paths: PLAIN_FIELDS, value: this.listPlainFields() };
    return this.plain;
  }

  private listPlainFields(): Map<Decoded, Decoded> {
    const { database, node, clientName } = this.command;
    const fields = new Map<Decoded, Decoded>().set("command", this.name).set("pattern", this.findPattern());
    fields.set("client", this.client).set("database", database);
    if (clientName) fields.set("clientName", toText(clientName));
    return node === undefined ? fields : fields.set("node", node);
  }

  private findPattern(): string | null {
    const { subject, context } = this;
    if (subject === undefined || !this.key) return subject ?? null;
    return context.delimiter
      ? subject.split(context.delimiter).map(toWildcard).join(context.delimiter)
      : toWildcard(subject);
  }

  text(role: "key" | "value"): string | undefined {
    return role === "key" && this.key ? this.subject : undefined;
  }

  async decoded(role: "key" | "value"): Promise<Decoded> {
    if (role === "key") return this.text(role) ?? null;
    this.row ??= this.decodeArguments().then((all) =>
      this.listPlainFields()
        .set("key", this.text("key") ?? null)
        .set("arguments", all),
    );
    return this.row;
  }

  /** All words after the name, without a key that directly follows it. */
  private async decodeArguments(): Promise<Decoded[]> {
    const { nameLength, keyAt } = this.layout;
    const words = splitWords(this.command).slice(keyAt === nameLength ? nameLength + 1 : nameLength);
    const source = keyValue(this.key ?? new Uint8Array());
    const values: Decoded[] = [];
    let left = MAX_DECODED_ARGUMENTS;
    for (const [at, word] of words.entries()) {
      if (!/^[{[]|[^ -~]/.test(word)) {
        values.push(word);
        continue;
      }
      const bytes = fromLatin1(word);
      // The key's rule would also turn options and field names into its format, so it applies only to binary words.
      const isText = isReadable(bytes);
      const isWhole = !this.command.isCut || at < words.length - 1;
      const content = isWhole && left-- > 0 && rawContent(bytes, source, isText ? UNDECODED : this.context.decoder);
      const result = content ? await content.decode(NEVER) : undefined;
      const isDecoded = result && !result.problem && !(result.value instanceof Uint8Array);
      values.push(isDecoded ? result.value : ((isText ? utf8(bytes) : undefined) ?? bytes));
    }
    return values;
  }

  problem(role: "key" | "value"): Text | undefined {
    return (role === "key" ? this.isKeyCut : this.command.isCut) ? CUT : undefined;
  }

  async decodedHeader(): Promise<Decoded> {
    return null;
  }
}
