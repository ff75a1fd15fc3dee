import { once } from "node:events";
import type { ClientRequest, OutgoingHttpHeaders } from "node:http";

/** An upload of known length, sent while it is read. */
export interface Body {
  readonly chunks: () => AsyncIterable<Uint8Array>;
  readonly headers: OutgoingHttpHeaders;
  /** called with the number of bytes that the socket has accepted */
  readonly sent: (bytes: number) => void;
}

export const buildBody = (length: number, chunks: Body["chunks"], sent: Body["sent"]): Body => ({
  chunks,
  sent,
  headers: { "content-type": "application/octet-stream", "content-length": length, expect: "100-continue" },
});

/** milliseconds to wait for the server to refuse before the content is sent */
const GRACE = 1_000;

/**
 * Sends the body as fast as the socket accepts it. Waits for "100 Continue" first, but not for long: a DataNode
 * refuses before it reads the content, and its reason would be lost if the connection broke. Errors destroy the
 * request.
 */
export function sendBody(request: ClientRequest, body: Body, moved: (grace?: number) => void): void {
  let responded = false;
  request.once("response", () => {
    responded = true;
  });
  const over = () => responded || request.destroyed;
  const send = async () => {
    request.flushHeaders();
    await welcome(request);
    moved();
    if (over()) return;
    let handed = 0;
    for await (const chunk of body.chunks()) {
      if (over()) return;
      if (!request.write(chunk)) await taken(request);
      if (over()) return;
      moved();
      handed += chunk.length;
      body.sent(chunk.length);
    }
    request.end();
    moved(tail(handed));
  };
  send().catch((error: unknown) => request.destroy(error instanceof Error ? error : new Error(String(error))));
}

/** Milliseconds that the last bytes may take from the system's buffer (about 4 MiB) over a slow line. */
const tail = (handed: number): number => Math.min(handed, 4 * 1024 * 1024) / 128;

function welcome(request: ClientRequest): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, GRACE);
    const done = () => {
      clearTimeout(timer);
      resolve();
    };
    for (const event of ["continue", "response", "close"]) request.once(event, done);
  });
}

/** Waits until the socket accepts more, or the request ends. */
async function taken(request: ClientRequest): Promise<void> {
  const over = new AbortController();
  const { signal } = over;
  const events = ["drain", "response", "close"].map((event) => once(request, event, { signal }));
  try {
    await Promise.race(events);
  } finally {
    over.abort();
    await Promise.allSettled(events);
  }
}
