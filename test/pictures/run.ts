import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stopCluster } from "../../dev/servers/cluster";
import { shutDownOnSignal } from "../../dev/servers/shutdown";
import { packCopy } from "../support/vsix";
import { openWindow } from "./camera";
import { useFonts } from "./fonts";
import { clear, SCENES } from "./scenes";
import { startShop } from "./shop";

/** Takes the pictures with these names, or all of them. */
async function takePictures(names: readonly string[]): Promise<void> {
  const unknown = names.find((name) => !Object.hasOwn(SCENES, name));
  if (unknown) throw new Error(`There is no picture "${unknown}". Use ${Object.keys(SCENES).join(", ")}.`);
  const scratch = mkdtempSync(join(tmpdir(), "cluster-observer-pictures-"));
  const [cluster, project] = [join(scratch, "cluster"), join(scratch, "project")];
  const end = async () => {
    await stopCluster(cluster);
    rmSync(scratch, { recursive: true, force: true });
  };
  shutDownOnSignal(end);
  try {
    useFonts(scratch);
    mkdirSync(project);
    const vsix = await packCopy(project);
    const shop = await startShop(cluster);
    const workbench = await openWindow(shop, vsix);
    try {
      for (const [name, scene] of Object.entries(SCENES)) {
        if (names.length > 0 && !names.includes(name)) continue;
        await clear(workbench);
        await scene(workbench, shop);
        console.log(`media/pictures/${name}.png`);
      }
    } finally {
      await workbench.close();
    }
  } finally {
    await end();
  }
}

takePictures(process.argv.slice(2)).catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
