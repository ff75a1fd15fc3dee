import assert from "node:assert/strict";
import type { EditOutcome, EditPlan } from "../../../../../src/core/contract/edit";
import { NO_OUTCOME } from "../../../../../src/core/edits/edit-plan";
import { ServerChanged } from "../../../../../src/core/edits/server-changed";
import { isFailure } from "../../../../../src/core/failure";
import { CutProxy } from "../../../../support/cut-proxy";
import { told } from "../../../../support/editor";
import type { LaneTest } from "../../../../support/lanes";
import { NEVER } from "../../../../support/session";
import { at } from "../../opened";
import { Editor } from "../editing";
import { createDirectory, type Route } from "./fixture";

type Setup = Awaited<ReturnType<typeof createDirectory>> & { readonly proxy: CutProxy; readonly editor: Editor };

/** A plan rejects if the cut comes while it compares the server's identity. */
const apply = (plan: EditPlan): Promise<EditOutcome> =>
  plan
    .apply(() => {}, NEVER)
    .catch((error: unknown) => {
      if (!isFailure(error) || error instanceof ServerChanged) throw error;
      return { ...NO_OUTCOME, failed: [error] };
    });

/** Each test has a lane of its own, because edits wait before they continue after a cut. */
export function cutCases(inLane: LaneTest, name: string, route: Route, { staysDown = true } = {}): void {
  const suite = `${name}, and ${staysDown ? "stays down" : "comes back"}`;
  const cutTest = (title: string, test: (setup: Setup) => Promise<void>) =>
    inLane(`${suite}: ${title}`, title, async () => {
      const [server, url] = route();
      const directory = await createDirectory(server);
      const proxy = await new CutProxy(Number(new URL(url).port)).start();
      try {
        const editor = await Editor.open(server, { url: `http://127.0.0.1:${proxy.port}` });
        await test({ ...directory, proxy, editor }).finally(() => editor.close());
      } finally {
        await Promise.all([proxy.stop(), directory.remove()]);
      }
    });

  describe(suite, () => {
    cutTest("an upload replaces the file, keeps it, or says where it is", ({ top, local, files, dfs, proxy, editor }) =>
      proxy.atEachStep(
        async (arm, step) => {
          const directory = [top, String(step)];
          await files.write([...directory, "x"], Buffer.from("old"));
          const plan = await editor.plan("upload", at(...directory), { files: [local] });
          arm();
          const outcome = await apply(plan);
          const report = told(outcome).join(" ");
          const names = await files.names(...directory);
          for (const name of names) assert.ok(report.includes(name) || name === "x", `${name}: ${report}`);
          const path = names.includes("x") ? `/${top}/${step}/x` : /the old file is in (\S+)/.exec(report)?.[1];
          assert.ok(path, report);
          const mayBeNew = names.includes("x") && outcome.failed[0]?.unconfirmed;
          assert.match(
            await dfs("-cat", path),
            outcome.done.length ? /^new$/ : mayBeNew ? /^(old|new)$/ : /^old$/,
            report,
          );
        },
        { staysDown },
      ),
    );

    cutTest("a move leaves each file in the source or the target, as reported", ({ top, files, dfs, proxy, editor }) =>
      proxy.atEachStep(
        async (arm, step) => {
          const [from, to] = [`from${step}`, `to${step}`];
          await files.mkdir(top, to);
          for (const name of ["a", "b"]) await files.write([top, from, name], Buffer.alloc(0));
          const plan = await editor.plan("move", [at(top, from, "a"), at(top, from, "b")], {
            directory: `/${top}/${to}`,
          });
          arm();
          const outcome = await apply(plan);
          const report = told(outcome).join(" ");
          assert.deepEqual((await dfs("-stat", "%n", `/${top}/{${from},${to}}/*`)).split("\n").sort(), ["a", "b"]);
          const unreported = (await files.names(top, to)).length - Number(/Moved (\d) /.exec(report)?.[1] ?? 0);
          assert.ok(unreported === 0 || (unreported === 1 && outcome.failed[0]?.unconfirmed), report);
        },
        { staysDown },
      ),
    );
  });
}
