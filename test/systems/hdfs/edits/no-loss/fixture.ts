import { randomUUID } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SUPERUSER } from "../../../../../dev/servers/hdfs-configuration";
import { type HdfsServer, servers } from "../../../../../dev/servers/shared";
import { dfsOf } from "../../../../../dev/servers/toolbox/toolbox";
import { Files } from "../../files";
import { Editor } from "../editing";
import { NameNodeProxy } from "../name-node-proxy";

/** A server, and the URL of its NameNode or of a gateway. */
export type Route = () => [server: HdfsServer, url: string];

export type Fixture = Awaited<ReturnType<typeof createFixture>>;

/** Gives each test a directory that all may write, with the file `x` ("old"), and a local file `x` ("new"). */
export function useFixture(route: Route): () => Fixture {
  let fixture: Fixture;
  beforeEach(async () => {
    fixture = await createFixture(...route());
  });
  afterEach(() => fixture.close());
  return () => fixture;
}

/** Creates a directory in HDFS that all may write, and a local file `x` ("new"). */
export async function createDirectory(server: HdfsServer) {
  const top = `no-loss-${randomUUID()}`;
  const files = new Files(server);
  await files.mkdir(top);
  await files.set("SETPERMISSION", [top], { permission: "777" });
  const folder = await mkdtemp(join(tmpdir(), "hdfs-no-loss-"));
  const local = join(folder, "x");
  await writeFile(local, "new");
  // The shared class path saves the start of another JVM.
  const shell = { ...servers().hdfs, fs: server.fs };
  const dfs = async (...args: string[]) => (await dfsOf(shell, args)).trim();
  const remove = async () => {
    await Promise.all([files.remove(top), rm(folder, { recursive: true })]);
    await files.remove("user", SUPERUSER, ".Trash", "Current", top);
  };
  return { top, files, local, shell, dfs, remove };
}

async function createFixture(server: HdfsServer, url: string) {
  const { remove, ...directory } = await createDirectory(server);
  const { top, files } = directory;
  await files.write([top, "x"], Buffer.from("old"));
  await files.mkdir("user", "ann");
  await files.set("SETOWNER", ["user", "ann"], { owner: "ann" });
  const proxy = await new NameNodeProxy(url).start();
  const [admin, ann] = [await Editor.open(server, { url: proxy.url }), await Editor.open(server, { url, user: "ann" })];
  const close = async () => {
    await Promise.all([admin.close(), ann.close(), proxy.stop()]);
    await Promise.all([remove(), files.remove("user", "ann")]);
  };
  return { ...directory, server, url, x: `/${top}/x`, proxy, admin, ann, close };
}
