import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import { toFlag } from "../../src/cli/arguments";
import { COMMANDS, isCommand } from "../../src/cli/commands";
import { OPERATIONS, type OperationName } from "../../src/observer/operations/operations";
import { systems } from "../../src/systems";
import { findFlagTrials, listOwnFlags } from "./flag-trials";
import { PLACES } from "./places";
import { TRIALS } from "./trials";

/** The trials themselves need all eight systems, so only `test:all` runs them. A missing one is noticed here. */
describe("the trials of options", () => {
  it("include each option and flag, and places in each system", () => {
    const entries = [
      ...(Object.keys(OPERATIONS) as OperationName[]).flatMap((name) =>
        Object.keys(OPERATIONS[name].input).map((option) => [name, option, TRIALS[name][option]] as const),
      ),
      ...Object.keys(COMMANDS)
        .filter(isCommand)
        .flatMap((command) =>
          listOwnFlags(command).map((flag) => [command, toFlag(flag), findFlagTrials(command, flag)] as const),
        ),
    ];
    const lacking = entries.filter(([, option, entry]) =>
      entry && "provedIn" in entry
        ? !readFileSync(join(REPOSITORY, entry.provedIn), "utf8").includes(option)
        : !entry?.length,
    );
    assert.deepEqual([...lacking, ...systems.map(({ id }) => id).filter((id) => !PLACES[id])], []);
  });
});
