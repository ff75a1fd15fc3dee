import assert from "node:assert/strict";
import * as fc from "fast-check";
import { inEnglish } from "../../../src/core/text";
import { isInfrastructure, nameCommand, parseInvocation } from "../../../src/features/programs/command-line";
import { describeCopies } from "../../../src/features/programs/words";
import { process } from "./programs";

function toLine(line: string, executable = line.split(" ")[0] ?? "") {
  return { executable, words: line.split(" ") };
}

describe("the name of a process", () => {
  const NAMES = {
    "/usr/bin/node /srv/worker.js --password s3cret": "node worker.js",
    "node -r ./trace.js --inspect=9229 --import tsx src/main.ts": "node main.ts",
    "node server": "node server",
    "node --max-old-space-size=4096 node_modules/.bin/jest s3cret": "node jest",
    "node -e connect('s3cret') other.js": "node",
    "node --unknown s3cret worker.js": "node",
    "deno run -A main.ts": "deno main.ts",
    "python3.11 -u -m celery -b redis://:s3cret@localhost": "python3.11 -m celery",
    "python3 -uc s3cret.py": "python3",
    "python3 -X frozen_modules=off /x/debugpy/launcher/../../debugpy --connect 127.0.0.1:57007 --configure-qt none --adapter-access-token s3cret /srv/worker.py":
      "python3 worker.py",
    "java -Dpassword=s3cret -cp Lib.jar:Other com.shop.Billing s3cret": "java com.shop.Billing",
    "java -Xmx1g Billing": "java Billing",
    "java @/tmp/options -Xmx1g -cp lib com.shop.Billing": "java com.shop.Billing",
    "java @/tmp/options -jar billing.jar": "java -jar billing.jar",
    "java @app.args Hunter2": "java",
    "java @app.args --password Hunter2": "java",
    "java @app.args --password my.Hunter2": "java",
    "java @app.args -m Hunter2": "java",
    "java @app.args /opt/bin/Hunter2": "java",
    "java -p lib --module=shop/shop.Main --password Hunter2": "java --module shop.Main",
    "python3 -mcelery --password s3cret.py": "python3 -m celery",
    "python3 - s3cret.py": "python3",
    "node --run=start s3cret.js": "node",
    "ruby -ne print s3cret.rb": "ruby",
    "php -fworker.php s3cret.php": "php",
    "php -- s3cret.php": "php",
    "java -Dpassword=my Secret com.shop.Billing": "java",
    "java -jar target/billing-1.0.jar --password=s3cret": "java -jar billing-1.0.jar",
    "C:\\nodejs\\node.exe C:\\depot\\worker.js": "node worker.js",
    "dotnet exec Billing.dll s3cret": "dotnet Billing.dll",
    "/opt/billing s3cret.js": "billing",
    "redis-cli -a s3cret": "redis-cli",
  };
  for (const [line, name] of Object.entries(NAMES))
    it(`is “${name}” for ${line.slice(0, 60)}`, () => assert.equal(nameCommand(toLine(line)).command, name));

  const INTELLIJ = "/Applications/IntelliJ IDEA.app/Contents";
  for (const [line, name] of Object.entries({
    [`java -javaagent:${INTELLIJ}/lib/idea_rt.jar=51234:${INTELLIJ}/bin -Dfile.encoding=UTF-8 -classpath /a/My Shop/classes com.shop.Billing`]:
      "java com.shop.Billing",
    "java -javaagent:/Applications/IntelliJ IDEA CE.app/idea_rt.jar com.shop.Billing": "java",
    "java -jar /Users/a/My Projects/billing.jar": "java",
    "java -jar /Users/a/billing.jar now": "java -jar billing.jar",
    "java -cp /a/My Shop/lib Billing --password my.Hunter2": "java",
    "node /Users/a/My Projects/worker.js": "node",
    "node /Users/a/worker.js billing": "node worker.js",
    "node server --port 80": "node server",
    "node node_modules/.bin/jest orders": "node jest",
    "python3 -m celery worker": "python3 -m celery",
  }))
    it(`is “${name}” if only spaces separate ${line.slice(0, 60)}`, () =>
      assert.equal(nameCommand({ ...toLine(line), isSplitAtSpaces: true }).command, name));

  it("is the executable alone if the process has replaced its command line with a title", () =>
    assert.equal(nameCommand(toLine("worker: s3cret", "/usr/bin/python3")).command, "python3"));

  it("never has an argument that follows the script, or the value of an option", async () => {
    const start = fc.constantFrom("node worker.js", "python -m app", "python app.py", "java -jar a.jar", "java a.Main");
    const secret = fc.stringMatching(/^[A-Za-z][\w./=-]{0,12}$/).map((word) => `Zq9${word}`);
    const ending = fc.constantFrom("", ".js", ".py", ".jar");
    await fc.assert(
      fc.property(start, secret, ending, (command, word, suffix) => {
        const [executable, ...rest] = command.split(" ");
        const line = [executable, `--key=${word}${suffix}`, ...rest, `${word}${suffix}`, "-m", word].join(" ");
        assert.equal(nameCommand(toLine(line)).command, command);
      }),
    );
  });

  it("never has the value of a program's option, wherever the entry point is named", async () => {
    const start = fc.constantFrom("java @a", "java -ea @a @b", "java --module=a/a.Main", "python -ma", "node -");
    const option = fc.constantFrom("--password", "-pw", "-P", "--db.secret");
    const secret = fc.constantFrom("Zq9", "a.Zq9", "Zq9.java", "Zq9.py", "Zq9.js", "/bin/Zq9");
    await fc.assert(
      fc.property(start, option, secret, (first, second, third) =>
        assert.doesNotMatch(nameCommand(toLine([first, second, third].join(" "))).command, /Zq9/),
      ),
    );
  });

  it("tells servers, proxies and our own processes from the user's programs", () => {
    const lines = [
      "redis-server *:6379",
      "java -cp libs/* kafka.Kafka server.properties",
      "/usr/bin/docker-proxy -proto tcp",
      "ssh -L 6379:cache:6379 bastion",
      "node out/bootstrap-fork --type=extensionHost",
      "node node_modules/.bin/cluster-observer locks",
      "node worker.js",
      "java com.shop.KafkaReader",
    ];
    assert.deepEqual(
      lines.filter((line) => !isInfrastructure(toLine(line))),
      ["node worker.js", "java com.shop.KafkaReader"],
    );
  });
});

describe("the remark on copies of a program", () => {
  const describeAll = (...all: Parameters<typeof describeCopies>[0]) => describeCopies(all).map(inEnglish).join();

  it("counts those that were started apart", () =>
    assert.match(describeAll(process(10, 0), process(20, 60_000)), /^2 copies of node worker\.js are running\./));

  it("leaves out a script that runs with other arguments, whatever those of its interpreter", () => {
    assert.equal(describeAll(process(10, 0), process(20, 60_000, { argumentsDigest: "other" })), "");
    assert.deepEqual(parseInvocation(toLine("node --inspect /srv/worker.js billing")).arguments, ["billing"]);
  });

  it("leaves out a pool of workers, and interpreters whose scripts are unknown", () => {
    const forked = { ancestors: [10, 1] };
    assert.equal(describeAll(process(10, 0), process(11, 5_000, forked), process(12, 9_000, forked)), "");
    assert.equal(describeAll(process(11, 0, forked), process(12, 20, forked)), "");
    assert.equal(describeAll(process(10, 0, { command: "node" }), process(20, 60_000, { command: "node" })), "");
  });
});
