import * as v from "valibot";
import type { Memento } from "vscode";
import { CHOSEN_FIELDS_KEY } from "../../../connections/stored";

/** The oldest choice is dropped beyond this number, since keys come and go. */
const MAX_PAGES = 500;

const stored = v.fallback(v.record(v.string(), v.array(v.string())), {});

/** The columns that the user has chosen for one page. They outlast its tab. */
export class KeptFields {
  constructor(
    private readonly memento: Pick<Memento, "get" | "update">,
    private readonly page: string,
  ) {}

  read(): readonly string[] | undefined {
    return this.readAll()[this.page];
  }

  /** @param fields undefined forgets the choice */
  async write(fields: readonly string[] | undefined): Promise<void> {
    const others = Object.entries(this.readAll()).filter(([page]) => page !== this.page);
    const all = fields ? [...others, [this.page, fields] as const] : others;
    await this.memento.update(CHOSEN_FIELDS_KEY, Object.fromEntries(all.slice(-MAX_PAGES)));
  }

  private readAll(): Readonly<Record<string, readonly string[]>> {
    return v.parse(stored, this.memento.get(CHOSEN_FIELDS_KEY));
  }
}
