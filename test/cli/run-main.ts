import { Writable } from "node:stream";
import type { Io } from "../../src/cli/io";
import { main } from "../../src/cli/main";

/** Runs the command line in this process, with pipes as its streams. */
export async function runMain(args: readonly string[], io: Partial<Io> = {}) {
  const collect = (chunks: Buffer[]) =>
    new Writable({
      write(chunk: Buffer, _encoding, done) {
        chunks.push(chunk);
        done();
      },
    });
  const [out, err]: [Buffer[], Buffer[]] = [[], []];
  const { signal } = new AbortController();
  const code = await main(args, { stdout: collect(out), stderr: collect(err), environment: {}, signal, ...io });
  const bytes = Buffer.concat(out);
  return { code, bytes, stdout: bytes.toString(), stderr: Buffer.concat(err).toString() };
}

/** Runs a command with `--jsonl`. The timeout is long, since the first request also waits for its source to be compiled. */
export async function runJson(...args: string[]) {
  const result = await runMain([...args, "--jsonl", "--timeout", "5m"]);
  return {
    ...result,
    rows: result.stdout
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line)),
  };
}

/** The count of each group, by its values. */
export const countGroups = ({ rows }: Awaited<ReturnType<typeof runJson>>) =>
  Object.fromEntries(rows.map(({ values, count }) => [values.join(), count]));
