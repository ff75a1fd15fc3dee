import type { SessionPool } from "../../../../src/connections/session-pool";
import type { Address } from "../../../../src/core/address";
import type { Session } from "../../../../src/core/contract/system";
import { isFailure } from "../../../../src/core/failure";
import { decodedLine } from "../../../../src/core/values/decoded-json";
import { Sessions } from "../../../../src/observer/sessions";
import { ChannelSearch } from "../../../../src/vscode/panels/pages/search/kinds/channel-search";
import type { SearchChoices } from "../../../../src/webview/panel/protocol/search";
import { buildQuery, EVERYTHING } from "../../../../src/webview/panel/search/choices";
import { eventually } from "../../../support/eventually";
import { say } from "../../../support/session";

/** The search of a panel at an address, without the editor. It starts with Live on. */
export class Listener {
  readonly panel: ChannelSearch;
  /** "match", or the message of a failure */
  readonly notifications: string[] = [];

  /** @param session can be replaced, as the pool does after a loss */
  constructor(
    public session: Session,
    address: Address,
    choices: Partial<SearchChoices> = {},
  ) {
    const run: SessionPool["run"] = (_, signal, call) => call(this.session, signal);
    const connection: SessionPool["connection"] = () => undefined;
    this.panel = new ChannelSearch(new Sessions({ run, connection } as SessionPool), address, () => [], {
      intervalMs: 1_000,
      listener: () => {},
      beginWait: () => (outcome) => outcome && this.notifications.push(isFailure(outcome) ? outcome.message : "match"),
    });
    this.search(choices);
  }

  search(choices: Partial<SearchChoices>, isRestored = false): void {
    this.panel.search(buildQuery({ ...EVERYTHING, live: true, ...choices }, true), isRestored);
  }

  /** Each message as `channel value`, sorted. */
  async messages(): Promise<readonly string[]> {
    const lines = (this.panel.state.snapshot?.hits ?? []).map(
      async ({ item }) => `${item.text("key")} ${item.text("value") ?? decodedLine(await item.decoded("value"))}`,
    );
    return (await Promise.all(lines)).sort();
  }

  async hears(...expected: readonly string[]): Promise<void> {
    await eventually(
      expected.join(),
      () => this.messages(),
      (lines) => lines.join() === expected.join(),
    );
  }

  /** Waits for a warning or a failure. */
  says(pattern: RegExp): Promise<string> {
    const read = async () => {
      const { failure, snapshot } = this.panel.state;
      return [failure?.message, ...(snapshot?.places ?? []).map(({ why }) => say(why))].join(" ");
    };
    return eventually(String(pattern), read, (said) => pattern.test(said));
  }
}
