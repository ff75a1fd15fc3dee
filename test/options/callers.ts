// Runs an operation or a command at a place, and reduces what it gives to an outcome.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CommandName } from "../../src/cli/commands";
import { EXIT } from "../../src/cli/exit-codes";
import { isFailure } from "../../src/core/failure";
import { withLocalFiles } from "../../src/observer/local-files/addresses";
import { InvalidOption } from "../../src/observer/operations/input";
import type { OperationName } from "../../src/observer/operations/operations";
import { runOperation } from "../../src/observer/operations/run";
import { createPlainObserver, TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { runMain } from "../cli/run-main";
import { LIST_ITEMS, type Options, type Outcome } from "./trials";
import type { World } from "./world";

/** Any other failure, such as a timeout or a bug, must not pass for a refusal. */
const REFUSALS = ["invalid", "unsupported", "notFound"];

/** A file that each system can import. Its key and its document exist. */
const IMPORTS: Readonly<Record<string, string>> = {
  redis: "SET orders:order-1 new\n",
  kafka: '{"topic":"orders","partition":0,"offset":0,"tstype":"create","ts":1,"key":null,"payload":"a"}\n',
  mongodb: '{"_id":"order-1"}\n',
};

export class Callers {
  readonly observer;

  constructor(private readonly world: World) {
    this.observer = createPlainObserver({ profiles: world.profiles, hasLocalFiles: true, timeoutMs: 300_000 });
  }

  toLink(path: string): string {
    return path.startsWith("file:") ? join(this.world.folder, path.slice(5)) : `cluster://all${path && `/${path}`}`;
  }

  async operate<Name extends OperationName>(name: Name, path: string, options: Options): Promise<Outcome> {
    const frontEnd = path.startsWith("file:") ? withLocalFiles(TEXT_ADDRESSES) : TEXT_ADDRESSES;
    try {
      const result = await runOperation(this.observer, frontEnd, name, this.toLink(path), {
        allowTrace: true,
        ...(name === "compare" && { other: this.toLink(path) }),
        ...options,
      });
      const { hint, why, cursor }: { hint?: string; why?: string; cursor?: string; complete: boolean } = result;
      const notices = [hint, why].filter((notice) => notice !== undefined);
      return { items: LIST_ITEMS[name](result), notices, isComplete: result.complete, cursor };
    } catch (error) {
      if (!(isFailure(error) || error instanceof InvalidOption) || !REFUSALS.includes(error.code)) throw error;
      return { items: [], notices: [], isComplete: false, error: error.message };
    }
  }

  async run(command: CommandName, path: string, flags: readonly string[]): Promise<Outcome> {
    const { folder } = this.world;
    const file = join(folder, "input");
    if (command === "import") writeFileSync(file, IMPORTS[path.split("/")[0] ?? ""] ?? "a value\n");
    const operands: Partial<Record<CommandName, readonly string[]>> = {
      export: ["--allow-trace"],
      import: [file],
      compare: [this.toLink(path)],
      changes: ["--", process.execPath, "--eval", ""],
    };
    const connection = ["--profiles", join(folder, "profiles.json"), "--timeout", "5m"];
    const { code, stdout, stderr } = await runMain([
      command,
      this.toLink(path),
      ...connection,
      ...flags,
      ...(operands[command] ?? []),
    ]);
    const lines = stdout.split("\n").filter(Boolean);
    const items =
      command === "export"
        ? lines.filter((line) => /"(key|document)"/.test(line))
        : command === "import"
          ? lines
          : // Tables show ages, so only their form is compared.
            lines.slice(0, 1).map((line) => [code, /^[{"]./.test(line) ? Object.keys(JSON.parse(line)) : "text"]);
    const notices = stderr.split("\n").filter((line) => /^(hint|warning|partial):/.test(line));
    const isRefused = code === EXIT.usage || code === EXIT.failure;
    return { items, notices, isComplete: code === EXIT.complete, ...(isRefused && { error: stderr }) };
  }
}
