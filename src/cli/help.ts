import { SYSTEM_TITLES } from "../systems/index";
import { COMMANDS, type CommandName } from "./commands";

const ADDRESSES = {
  "redis://localhost/0/cart:7": "a connection string; its path names a place",
  "cluster://local/kafka/topics": "a place in a profile of --profiles",
  "orders.parquet": "a local data file",
};

const EXIT_CODES = "Exit codes: 0 complete, 1 failure, 2 usage, 3 partial, 4 a failed --check or --wait";

/** The help of a command, or of the program. */
export function formatHelp(name?: CommandName): string {
  const paragraphs = name ? describeCommand(name) : describeProgram();
  return `${paragraphs.join("\n\n")}\n`;
}

function describeProgram(): readonly string[] {
  const commands = Object.entries(COMMANDS);
  return [
    "Usage: cluster-observer COMMAND ADDRESS [FLAGS]",
    `Reads ${SYSTEM_TITLES}. Only import writes.`,
    formatColumns(
      "Commands",
      commands.map(([name, { summary }]) => [name, summary]),
    ),
    formatColumns("Addresses", Object.entries(ADDRESSES)),
    formatExamples(commands.flatMap(([, { examples }]) => examples.slice(0, 1))),
    EXIT_CODES,
    "cluster-observer COMMAND --help lists the flags of a command. --version prints the version.",
  ];
}

function describeCommand(name: CommandName): readonly string[] {
  const { operands, summary, flags, examples, notes = [] } = COMMANDS[name];
  return [
    `Usage: cluster-observer ${name} [FLAGS] ${operands}`.trim(),
    `${summary}.`,
    formatColumns(
      "Flags",
      Object.entries(flags).map(([flag, description]) => [`--${flag}`, description]),
    ),
    formatExamples(examples),
    ...notes,
    ...(operands ? [EXIT_CODES] : []),
  ];
}

function formatColumns(title: string, rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([name]) => name.length));
  return [`${title}:`, ...rows.map(([name, description]) => `  ${name.padEnd(width)}  ${description}`)].join("\n");
}

const formatExamples = (examples: readonly string[]): string =>
  ["Examples:", ...examples.map((example) => `  cluster-observer ${example}`)].join("\n");
