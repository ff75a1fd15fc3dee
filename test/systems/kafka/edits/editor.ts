import assert from "node:assert/strict";
import type { AppliedEdit, EditPlan, RecordOrigin, SendTarget, SentRecord } from "../../../../src/core/contract/edit";
import type { Values } from "../../../../src/core/contract/system";
import { compileFilter } from "../../../../src/features/search/filter";
import { sentRecord } from "../../../../src/observer/edits/sent-record";
import { SessionEditor } from "../../../support/editor";
import { NEVER } from "../../../support/session";
import { type Options, opened } from "../opened";
import { searchAll } from "../search/search-all";

export class Editor extends SessionEditor {
  static async open(values: Values, options: Options = {}): Promise<Editor> {
    return new Editor(await opened(values, { access: "edit", ...options }));
  }

  get origin(): RecordOrigin {
    assert.ok(this.edits.origin);
    return this.edits.origin;
  }

  /** All records of a topic as the Search panel passes them on: newest first. */
  async records(topic: string): Promise<readonly SentRecord[]> {
    const { steps } = await searchAll(this.session.search, ["topics", topic], {
      filter: compileFilter({}),
      limit: 5_000,
    });
    return steps.flatMap(({ hits }) => hits.map((hit) => sentRecord(hit, this.origin)));
  }

  planSend(records: readonly SentRecord[], to: SendTarget | string): Promise<EditPlan> {
    assert.ok(this.edits.send);
    return this.edits.send(records, typeof to === "string" ? { to: "topic", topic: to } : to, NEVER);
  }
}

export const apply = (plan: EditPlan): Promise<AppliedEdit> => plan.apply(() => {}, NEVER);
