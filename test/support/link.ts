import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

export interface LinkSpeed {
  readonly roundTripMs: number;
  /** The bandwidth in each direction, which all connections share. */
  readonly mbit: number;
}

/** A usual VPN. */
export const USUAL_LINK: LinkSpeed = { roundTripMs: 100, mbit: 20 };
/** A VPN to another continent. */
export const BAD_LINK: LinkSpeed = { roundTripMs: 300, mbit: 5 };
/** Just enough delay to tell requests that go together from those that wait for each other. */
export const COUNTING_LINK: LinkSpeed = { roundTripMs: 20, mbit: Number.POSITIVE_INFINITY };

export interface Traffic {
  /**
   * The longest chain of requests that each followed a response. Opening a connection counts as one. If connections
   * work at the same time, a late response can join their chains, so a test's limit needs a margin there.
   */
  readonly trips: number;
  /** The bytes in both directions. */
  readonly bytes: number;
  readonly connections: number;
}

const HOST = "127.0.0.1";
const PACKET_BYTES = 8_192;
/** How far ahead a connection may book the link. Without this lead, every late timer would waste bandwidth. */
const MAX_LEAD_MS = 15;

type Direction = "request" | "response";

interface Connection {
  readonly client: Socket;
  readonly server: Socket;
  /** When the handshake of TCP would have ended. */
  readonly openAt: number;
  /** The position in the chain of round trips of the last request that reached the server. */
  trip: number;
  isLost: boolean;
}

/**
 * A slow network in front of servers on loopback, which counts what passes. It has no slow start, jitter or packet
 * loss, so a real link of the same speed is slower.
 */
export class Link {
  /** Gets each chunk that a client sends, and the port of its server. */
  onRequest: (chunk: Buffer, port: number) => void = () => {};
  private readonly total = { trips: 0, bytes: 0, connections: 0 };
  private readonly bookedUntil = { request: 0, response: 0 };
  private readonly listeners: Server[] = [];
  private readonly connections = new Set<Connection>();

  /** @param speed May be changed at any time. */
  constructor(public speed: LinkSpeed = USUAL_LINK) {}

  /** Returns a port that leads to `port` through this link. */
  async relay(port: number): Promise<number> {
    const listener = createServer({ noDelay: true, allowHalfOpen: true }, (client) => this.serve(client, port));
    this.listeners.push(listener);
    await once(listener.listen(0, HOST), "listening");
    return (listener.address() as AddressInfo).port;
  }

  /** Returns a `hostMap` or `natMap` that leads each `host:port` through this link. */
  async map(hostPorts: readonly string[]): Promise<Record<string, string>> {
    const map: Record<string, string> = {};
    for (const hostPort of hostPorts) map[hostPort] = `${HOST}:${await this.relay(Number(hostPort.split(":").at(-1)))}`;
    return map;
  }

  /** Counts all that passes during the work, so nothing else should use the link meanwhile. */
  async measure<T>(work: () => Promise<T>): Promise<Traffic & { readonly result: T }> {
    const before = { ...this.total };
    const result = await work();
    const { trips, bytes, connections } = this.total;
    return {
      result,
      trips: trips - before.trips,
      bytes: bytes - before.bytes,
      connections: connections - before.connections,
    };
  }

  /** Silences the open connections for good without closing them, as a VPN does that reconnects. New ones work. */
  loseConnections(): void {
    for (const connection of this.connections) connection.isLost = true;
  }

  close(): void {
    for (const listener of this.listeners) listener.close();
    for (const connection of this.connections) this.end(connection);
  }

  private serve(client: Socket, port: number): void {
    const server = connect({ host: HOST, port, noDelay: true, allowHalfOpen: true });
    const openAt = performance.now() + this.speed.roundTripMs;
    const handshake = this.total.trips + 1;
    const connection = { client, server, openAt, trip: handshake, isLost: false };
    this.connections.add(connection);
    this.total.connections++;
    client.on("data", (chunk) => this.onRequest(chunk, port));
    this.carry(connection, "request", () => Math.max(this.total.trips, handshake) + 1);
    this.carry(connection, "response", () => connection.trip);
  }

  /** Moves the bytes of one direction in two stages: they wait for their share of the bandwidth, and then travel. */
  private carry(connection: Connection, direction: Direction, getTrip: () => number): void {
    const from = direction === "request" ? connection.client : connection.server;
    let sending = Promise.resolve();
    let traveling = Promise.resolve();
    const travel = (sentAt: number, arrive: () => void) => {
      const due = Math.max(sentAt, connection.openAt) + this.speed.roundTripMs / 2;
      traveling = traveling.then(async () => {
        await waitUntil(due);
        if (!connection.isLost) arrive();
      });
    };
    const send = async (chunk: Buffer, trip: number) => {
      for (let at = 0; at < chunk.length && !connection.isLost; at += PACKET_BYTES) {
        const packet = chunk.subarray(at, at + PACKET_BYTES);
        const sentAt = this.book(direction, packet.length);
        travel(sentAt, () => this.deliver(connection, direction, packet, trip));
        await waitUntil(sentAt - MAX_LEAD_MS);
      }
      from.resume();
    };
    from.on("data", (chunk) => {
      from.pause();
      sending = send(chunk, getTrip());
    });
    const hangUp = () => void sending.then(() => travel(performance.now(), () => this.end(connection)));
    from.on("end", hangUp).on("error", hangUp);
  }

  /** Returns when the last of these bytes will have left. */
  private book(direction: Direction, bytes: number): number {
    const ms = (bytes * 8) / (this.speed.mbit * 1_000);
    this.bookedUntil[direction] = Math.max(this.bookedUntil[direction], performance.now()) + ms;
    return this.bookedUntil[direction];
  }

  private deliver(connection: Connection, direction: Direction, packet: Buffer, trip: number): void {
    this.total.bytes += packet.length;
    if (direction === "request") {
      connection.trip = trip;
      connection.server.write(packet);
    } else {
      this.total.trips = Math.max(this.total.trips, trip);
      connection.client.write(packet);
    }
  }

  private end(connection: Connection): void {
    connection.isLost = true;
    this.connections.delete(connection);
    connection.client.destroySoon();
    connection.server.destroySoon();
  }
}

async function waitUntil(time: number): Promise<void> {
  const ms = time - performance.now();
  if (ms > 0) await sleep(ms);
}
