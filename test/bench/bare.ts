import { Agent, get } from "node:http";

/** The least that a client has to do: read all pages of a directory over one connection, and parse them. Milliseconds. */
export async function bareListing(url: string, directory: string, entries: number): Promise<number> {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const ask = (target: string) =>
    new Promise<string>((resolve, reject) => {
      get(`${url}${target}`, { agent }, (answer) => {
        const chunks: Buffer[] = [];
        answer.on("data", (chunk: Buffer) => chunks.push(chunk));
        answer.on("end", () => resolve(Buffer.concat(chunks).toString()));
      }).on("error", reject);
    });
  const begin = performance.now();
  let seen = 0;
  for (let after = "", remaining = 1; remaining;) {
    const query = after && `&startAfter=${encodeURIComponent(after)}`;
    const answer = JSON.parse(await ask(`/webhdfs/v1/${directory}?op=LISTSTATUS_BATCH${query}`)) as Batch;
    const { partialListing, remainingEntries } = answer.DirectoryListing;
    const { FileStatus: statuses } = partialListing.FileStatuses;
    after = statuses.at(-1)?.pathSuffix ?? "";
    remaining = remainingEntries;
    seen += statuses.length;
  }
  agent.destroy();
  if (seen !== entries) throw new Error(`${seen} entries of ${entries}`);
  return Math.round(performance.now() - begin);
}

interface Batch {
  readonly DirectoryListing: {
    readonly remainingEntries: number;
    readonly partialListing: {
      readonly FileStatuses: { readonly FileStatus: readonly { readonly pathSuffix: string }[] };
    };
  };
}
