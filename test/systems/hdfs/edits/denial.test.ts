import assert from "node:assert/strict";
import { Failure } from "../../../../src/core/failure";
import { verbatim } from "../../../../src/core/text";
import { RemoteException } from "../../../../src/systems/hdfs/client/remote";
import { adviseOnUser } from "../../../../src/systems/hdfs/edits/denial";
import { explainChange } from "../../../../src/systems/hdfs/edits/problems";

function deny(message: string, namesUser = true, exception = "AccessControlException"): Failure {
  const cause = new RemoteException(exception, message, 403);
  const failure = new Failure({ code: "denied", what: verbatim("denied"), why: verbatim(message), cause });
  return adviseOnUser(explainChange(failure, ["ref", "a"]), namesUser);
}

const NO_WRITE = 'Permission denied: user=hadoop, access=WRITE, inode="/ref":root:supergroup:drwxr-xr-x';

describe("a denied edit of HDFS", () => {
  it("names the user, the path that refuses and its owner", () => {
    assert.match(deny(NO_WRITE).message, /^hadoop may not write to \/ref, which root owns\. Ask/);
    assert.match(deny(NO_WRITE.replace("WRITE", "EXECUTE")).message, /^hadoop may not open \/ref/);
    assert.match(deny(NO_WRITE.replace("root", "hadoop")).message, /^hadoop owns \/ref, but/);
  });

  it("quotes a message that names no owner", () => {
    const { message, field } = deny('Permission denied: user=ada, access=WRITE, inode="/ref"');
    assert.match(message, /^Permission denied to change \/ref\/a\..*user=ada/);
    assert.equal(field, "user");
  });

  it("offers another user only where that can help", () => {
    assert.equal(deny(NO_WRITE, false).field, undefined);
    assert.equal(deny("/ref (is not a directory)").field, undefined);
    assert.equal(deny("quota", true, "NSQuotaExceededException").field, undefined);
  });
});
