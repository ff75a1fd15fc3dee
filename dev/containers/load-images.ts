import { once } from "node:events";
import { existsSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { getOrCreate } from "../../src/core/collections/group-by";
import { runEngine } from "./clients";
import { IMAGES, type ImageName, listTags, locateArchive } from "./images";
import { findNeed } from "./needs";

const PATH = "ENV PATH=/usr/local/bin:/usr/bin";

const loads = new Map<ImageName, Promise<void>>();

/** Gives the engine these images, each once. */
export async function loadImages(...names: readonly ImageName[]): Promise<void> {
  await Promise.all(names.map((name) => getOrCreate(loads, name, () => loadImage(name))));
}

async function loadImage(name: ImageName): Promise<void> {
  const archive = locateArchive(name);
  if (!existsSync(archive)) throw new Error(`The image ${name} is not built: declare "${findNeed(name)}".`);
  const changes = [PATH, ...IMAGES[name].instructions].flatMap((line) => ["--change", line]);
  const id = /\S+$/.exec((await runEngine("import", ...changes, archive)).trim())?.[0] ?? "";
  for (const tag of listTags(name)) await tagImage(id, tag);
}

/** Docker's API gives an image the full name that a pull would. Podman's command line would put `localhost/` before it. */
async function tagImage(id: string, name: string): Promise<void> {
  const [repo = "", tag = ""] = name.split(":");
  const socketPath = process.env.DOCKER_HOST?.replace("unix://", "");
  const path = `/images/${id}/tag?${new URLSearchParams({ repo, tag })}`;
  const sent = request({ socketPath, path, method: "POST", agent: false }).end();
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const body = await text(response);
  if (response.statusCode !== 201) throw new Error(`The image ${name} cannot be tagged: ${body}`);
}
