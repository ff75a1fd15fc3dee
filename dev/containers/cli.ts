import { runBesideEngine } from "./engine";
import { type ImageName, resolveImage } from "./images";
import { ENGINE_NEEDS, findNeed } from "./needs";

/** `npm run servers -- engine [--podman] [--images NAME,…] [COMMAND …]`. Returns the command's exit code. */
export async function runEngineCommand(all: readonly string[]): Promise<number> {
  const engine = all[0] === "--podman" ? "podman" : "docker";
  const args = all.slice(engine === "podman" ? 1 : 0);
  const hasImages = args[0] === "--images";
  const images: readonly ImageName[] = hasImages
    ? (args[1] ?? "").split(",").map(resolveImage)
    : ENGINE_NEEDS.engine.images;
  const typed = args.slice(hasImages ? 2 : 0);
  if (typed.length === 0) {
    console.error(`This shell has ${engine}, docker-compose and the images ${images.join(", ")}.`);
    console.error("It has no route out. All containers are removed when it ends.");
  }
  const command = typed.length ? typed : [process.env.SHELL || "bash"];
  const { code } = await runBesideEngine({ engine, needs: images.map(findNeed), images, command, isInteractive: true });
  return code;
}
