import type { Values } from "../../../core/contract/system";
import { type Failure, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import {
  type AnnouncedServer,
  FIRST_CONTACT_SHARE,
  proposeEntries,
  withMappingAdvice,
} from "../../kit/announced-nodes";
import { formatHostPort } from "../../kit/fields";
import type { Announcement, Ask } from "./announcement";
import type { Client } from "./client";
import { requireReply } from "./deployment";
import { announcedFields, isMapped, type Location, resolveLocation, serverAt } from "./servers";

/** @param dialShare the part of the timeout in which the socket must open */
type Connect = (location: Location, dialShare: number) => Promise<Client>;

/**
 * Opens the connections to an announced node: where the profile maps it, else at the URL if it has responded there, else
 * at its address. Each connection is verified before any caller gets it.
 */
export class NodeRoute {
  /** the announced address after `natMap` */
  readonly location: Location;
  private hasResponded = false;
  /** true: the URL has led to another node or to none, and the announced address is tried next */
  private avoidsUrl = false;

  constructor(
    private readonly announcement: Announcement,
    private readonly values: Values,
    private readonly url: Location,
  ) {
    this.location = resolveLocation(announcement.address, url, values);
  }

  get isAtUrl(): boolean {
    return (
      !this.avoidsUrl && !isMapped(this.announcement.address, this.values) && !!this.announcement.recognizeAtUrl?.()
    );
  }

  async open(connect: Connect, signal: AbortSignal): Promise<Client> {
    const atUrl = this.isAtUrl ? await this.openAtUrl(connect, signal).catch(orFailure(signal)) : undefined;
    if (atUrl && !isFailure(atUrl)) return atUrl;
    let client: Client | undefined;
    try {
      client = await connect(this.location, this.hasResponded ? 1 : FIRST_CONTACT_SHARE);
      await this.announcement.verify?.(askOn(client, signal), () => this.describe(), signal);
      this.hasResponded = true;
      return client;
    } catch (error) {
      client?.close();
      this.avoidsUrl = false;
      throw atUrl ?? (isFailure(error) && !client ? withMappingAdvice(error, this.describe()) : error);
    }
  }

  /** For a caller's own deadline, which may end before that of the socket. */
  explainTimeout(failure: Failure): Failure {
    return this.isAtUrl ? failure : withMappingAdvice(failure, this.describe());
  }

  private async openAtUrl(connect: Connect, signal: AbortSignal): Promise<Client | undefined> {
    let client: Client | undefined;
    let isIt = false;
    try {
      client = await connect(this.url, FIRST_CONTACT_SHARE);
      isIt = (await this.announcement.recognizeAtUrl?.()?.(askOn(client, signal))) ?? false;
      return isIt ? client : undefined;
    } finally {
      if (!isIt) client?.close();
      this.avoidsUrl = !isIt && !signal.aborted;
    }
  }

  private describe(): AnnouncedServer {
    const { announcement, values, hasResponded } = this;
    const hostPort = formatHostPort(serverAt(values, this.location));
    const others = announcement.listUnreached?.().filter((address) => !isMapped(address, values)) ?? [];
    return {
      server: text("Redis at {0}", hostPort),
      fields: announcedFields(values),
      hostPort,
      announced: formatHostPort(announcement.address),
      hasResponded,
      proposed: proposeEntries([announcement.address, ...others].map(formatHostPort), serverAt(values, this.url)),
    };
  }
}

const askOn =
  (client: Client, signal: AbortSignal): Ask =>
  async (command) =>
    requireReply((await client.batch([command], signal))[0]);
