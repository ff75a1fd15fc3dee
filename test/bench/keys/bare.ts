import { connect } from "node:net";

/** Reads Memcached's list over a bare socket, without parsing or sorting it. Returns the number of keys. */
export async function bareDump(port: number): Promise<number> {
  const socket = connect(port, "127.0.0.1").setEncoding("latin1");
  socket.write("lru_crawler metadump all\r\n");
  let lines = 0;
  let tail = "";
  for await (const chunk of socket as AsyncIterable<string>) {
    if (chunk.startsWith("BUSY")) throw new Error("Memcached is busy with another listing.");
    for (let at = chunk.indexOf("\n"); at >= 0; at = chunk.indexOf("\n", at + 1)) lines++;
    tail = (tail + chunk.slice(-5)).slice(-5);
    if (tail === "END\r\n") break;
  }
  return lines - 1;
}
