import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Session, System, Values } from "../../../src/core/contract/system";
import { isUnanswered } from "../../../src/core/failure";
import { CutProxy } from "../../support/cut-proxy";
import { NEVER, openSystem, using } from "../../support/session";

interface Rotation {
  readonly system: System;
  /** name the server as `localhost:<port>` */
  readonly values: Values;
  readonly port: number;
  /** Makes the server accept this password and no other. */
  setPassword(password: string): Promise<unknown>;
  /** a request that needs the login; by default `check` */
  use?(session: Session): Promise<unknown>;
}

/** One session, behind a forwarded port, outlives the loss of all its sockets and a change of its password. */
export async function assertSurvivesRotation(rotation: Rotation): Promise<void> {
  const { system, port, setPassword } = rotation;
  const { use = (session) => session.check(NEVER) } = rotation;
  const folder = mkdtempSync(join(tmpdir(), "observer-rotation-"));
  const file = join(folder, "password");
  const tunnel = await new CutProxy(port).start();
  const hostMap = { [`localhost:${port}`]: `127.0.0.1:${tunnel.port}` };
  const values = { ...rotation.values, hostMap, passwordCommand: ["cat", file] };
  try {
    assert.equal(system.check?.(values), undefined);
    assert.deepEqual(
      system.servers?.(values).map(({ port }) => port),
      [tunnel.port],
    );
    await setPassword("token-one");
    writeFileSync(file, "token-one");
    await using(openSystem(system, system.id, values, { access: "edit" }), async (session) => {
      await use(session);
      await tunnel.stop();
      await assert.rejects(use(session), isUnanswered);
      await assert.rejects(use(session), { code: "refused", message: /“hostMap”/ });
      (await tunnel.start(tunnel.port)).restore();
      await setPassword("token-two");
      await assert.rejects(use(session), { code: "authentication" });
      writeFileSync(file, "token-two");
      await use(session);
    });
  } finally {
    await tunnel.stop();
    rmSync(folder, { recursive: true });
  }
}
