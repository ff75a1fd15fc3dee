// @needs own:hdfs kerberos

import assert from "node:assert/strict";
import { HDFS_PRINCIPALS, startKerberizedHdfs } from "../../../../dev/servers/access/kerberized-hdfs";
import { hdfs } from "../../../../src/systems/hdfs/system";
import { SETUP_TIMEOUT, useRealm } from "../../../kerberos/realm";
import { openSystem, using } from "../../../support/session";
import { PATIENT, untilSummary } from "./verdicts";

describe("the health of HDFS with Kerberos", function () {
  this.timeout(SETUP_TIMEOUT);
  const realm = useRealm(HDFS_PRINCIPALS);

  it("is read with the ticket, which only the NameNodes of the profile get", async () => {
    const { url, standbyUrl } = await startKerberizedHdfs(realm.path("hdfs"), realm.kdc, { hasStandby: true });
    const open = (standby: string[]) =>
      openSystem(hdfs, "hdfs", { url, standby, auth: "kerberos" }, { ...PATIENT, loadKerberos: realm.loadKerberos });
    for (const [standby, role, doubt] of [
      [[standbyUrl], "standby", ""],
      [[], "unknown", `; the state of NameNode ${new URL(standbyUrl).host} is unknown`],
    ] as const) {
      await using(open([...standby]), async (session) => {
        const { quorums } = await untilSummary(session, `Available, tolerates 0 failures${doubt}`);
        assert.deepEqual(
          quorums[0]?.members.map((member) => member.role),
          ["active", role],
        );
      });
    }
  });
});
