import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { Redis } from "ioredis";
import { COMMANDS, type CommandName, isCommand } from "../../src/cli/commands";
import { OPERATIONS, type OperationName } from "../../src/observer/operations/operations";
import { runOperation } from "../../src/observer/operations/run";
import { TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { Callers } from "./callers";
import { findFlagTrials, listOwnFlags } from "./flag-trials";
import { PLACES } from "./places";
import { NEXT_PAGE, type Options, type Outcome, type ProvedElsewhere, TRIALS, type Trial } from "./trials";
import type { World } from "./world";

const ADDRESSED = (Object.keys(OPERATIONS) as OperationName[]).filter((name) => OPERATIONS[name].target !== "none");
const COMMAND_NAMES = Object.keys(COMMANDS).filter(isCommand);

const listTried = <T>(entry: readonly T[] | ProvedElsewhere | undefined): readonly T[] =>
  entry && !("provedIn" in entry) ? entry : [];

/** Whether an option has had no effect, and has caused neither a refusal nor a notice. */
const isIgnored = (plain: Outcome, tried: Outcome, trial: Pick<Trial, "isMet">, path: string): boolean =>
  tried.error === undefined &&
  !trial.isMet?.(plain, path) &&
  tried.isComplete === plain.isComplete &&
  isDeepStrictEqual(tried.items, plain.items) &&
  tried.notices.every((notice) => plain.notices.includes(notice));

/** Calls `run` once for equal arguments. */
function remember<Input>(run: (input: Input) => Promise<Outcome>): (input: Input) => Promise<Outcome> {
  const known = new Map<string, Outcome>();
  return async (input) => {
    const outcome = known.get(JSON.stringify(input)) ?? (await run(input));
    known.set(JSON.stringify(input), outcome);
    return outcome;
  };
}

export function describeCrossing(getWorld: () => World): void {
  let callers: Callers;
  before(() => {
    callers = new Callers(getWorld());
  });
  after(() => callers?.observer.dispose());

  async function listIgnoredOptions(name: OperationName, path: string, fixed?: Options): Promise<readonly string[]> {
    const call = remember((options: Options) => callers.operate(name, path, { ...fixed, ...options }));
    const ignored: string[] = [];
    for (const [option, entry] of Object.entries(TRIALS[name]))
      for (const trial of listTried(entry)) {
        const plain = await call({ ...trial.beside });
        if (plain.error !== undefined) continue;
        // Where there is no next page, a cursor can only be a foreign one.
        const value = trial.value === NEXT_PAGE ? ((await call({ limit: 1 })).cursor ?? "zzz") : trial.value;
        const options = { ...trial.beside, [option]: value };
        if (isIgnored(plain, await call(options), trial, path))
          ignored.push(`${name} ${path} ${JSON.stringify(options)}`);
      }
    return ignored;
  }

  async function listIgnoredFlags(
    command: CommandName,
    path: string,
    flags: readonly string[],
  ): Promise<readonly string[]> {
    const run = remember((given: readonly string[]) => callers.run(command, path, given));
    const ignored: string[] = [];
    for (const trial of flags.flatMap((flag) => listTried(findFlagTrials(command, flag)))) {
      const { beside = [], at = path } = trial;
      const all = [...beside, ...trial.flags];
      const plain = at === path ? await run(beside) : undefined;
      if (plain && plain.error === undefined && isIgnored(plain, await run(all), trial, path))
        ignored.push(`${command} ${path} ${all.join(" ")}`);
    }
    return ignored;
  }

  for (const [system, places] of Object.entries(PLACES)) {
    it(`has data at each place of ${system}`, async () => {
      for (const { path } of places) {
        let hasData = false;
        for (const name of ["list", "search", "decode"] as const)
          hasData ||= (await callers.operate(name, path, {})).items.length > 0;
        assert.ok(hasData, path);
      }
    });

    it(`ignores no option of an operation in ${system}`, async () => {
      const ignored: string[] = [];
      for (const { path, isLarge } of places)
        for (const name of ADDRESSED.filter((one) => !isLarge || !["search", "count", "fields"].includes(one)))
          ignored.push(...(await listIgnoredOptions(name, path)));
      assert.deepEqual(ignored, []);
    });

    it(`ignores no flag of a command in ${system}`, async () => {
      const ignored: string[] = [];
      // Elsewhere, a comparison watches for seconds what happens next.
      const left = system === "redis" ? ["mcp"] : ["mcp", "changes"];
      for (const command of COMMAND_NAMES.filter((name) => !left.includes(name))) {
        const flags = listOwnFlags(command);
        const isTransfer = command === "export" || command === "import";
        const named = flags.flatMap((flag) => listTried(findFlagTrials(command, flag))).map(({ at }) => at);
        // The other commands print whatever their operation gives, so one place shows their own flags.
        const tried = places.filter(({ path }, at) => isTransfer || at === places.length - 1 || named.includes(path));
        for (const { path } of tried) ignored.push(...(await listIgnoredFlags(command, path, flags)));
      }
      assert.deepEqual(ignored, []);
    });

    it(`takes no mistyped name in ${system} for an empty place`, async () => {
      const faults: string[] = [];
      for (const [path, meant] of places.flatMap(({ typo }) => (typo ? [typo] : []))) {
        const outcomes: [string, Outcome][] = [["export", await callers.run("export", path, [])]];
        for (const name of ADDRESSED) outcomes.push([name, await callers.operate(name, path, {})]);
        for (const [name, { error, notices }] of outcomes) {
          const said = error ?? notices.join(" ");
          // The facts of a prefix include its number of keys.
          if (name === "describe" && path.endsWith("/")) continue;
          if (!said) faults.push(`${name} ${path} is silent`);
          else if (meant && ["list", "search"].includes(name) && !said.includes(`“${meant}”`))
            faults.push(`${name} ${path} does not suggest ${meant}: ${said}`);
        }
      }
      assert.deepEqual(faults, []);
    });
  }

  it("ignores no option of changes", async () => {
    const redis = new Redis(`${getWorld().redisUrl}/2`);
    try {
      const write = (total: number) => redis.mset("one", `{"total":${total}}`, "two", `{"total":${total}}`);
      await write(1);
      const { id } = await runOperation(callers.observer, TEXT_ADDRESSES, "mark", callers.toLink("redis/2"), {
        allowTrace: true,
      });
      await write(2);
      assert.equal((await callers.operate("changes", "", { id })).items.length, 2);
      assert.deepEqual(await listIgnoredOptions("changes", "", { id }), []);
    } finally {
      await redis.flushdb();
      redis.disconnect();
    }
  });
}
