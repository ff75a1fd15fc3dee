import type { Address } from "../../../../src/core/address";
import type { EditOutcome, EditPlan } from "../../../../src/core/contract/edit";
import type { Access, Values } from "../../../../src/core/contract/system";
import { planLines } from "../../../../src/core/edits/edit-plan";
import { Failure, paragraph } from "../../../../src/core/failure";
import { SessionEditor } from "../../../support/editor";
import { NEVER, say } from "../../../support/session";
import { opened } from "../opened";

export class Editor extends SessionEditor {
  static async open(
    values: Values,
    access: Access = "edit",
    secrets: Readonly<Record<string, string>> = {},
  ): Promise<Editor> {
    return new Editor(await opened(values, { access, secrets }));
  }

  /** What an editor would load, and save after a person has changed it. */
  async load(at: Address): Promise<{ bytes: Uint8Array; text: string; writable: boolean }> {
    const { bytes, writable = false } = await this.session.read(at, { offset: 0, length: 1 << 20 }, NEVER);
    return { bytes, text: Buffer.from(bytes).toString(), writable };
  }

  save(at: Address, content: string | Uint8Array, loaded: Uint8Array): Promise<EditPlan> {
    const write = this.edits.write;
    if (!write) throw new Error("cannot be written");
    return write.call(this.edits, at, Buffer.from(content), loaded, NEVER);
  }
}

export const planned = (plan: EditPlan): string => [plan.question, ...planLines(plan)].map(say).join("\n");

export const told = ({ done, warnings = [], failed, left }: EditOutcome): string =>
  [...[...done, ...warnings].map(say), ...failed.map((failure) => paragraph(failure, say)), ...left.map(say)].join(
    "\n",
  );

/** The words of what was thrown. */
export async function saidBy(attempt: Promise<unknown>): Promise<string> {
  try {
    await attempt;
  } catch (error) {
    if (error instanceof Failure) return `${error.code}: ${error.message}`;
    throw error;
  }
  throw new Error("nothing was refused");
}
