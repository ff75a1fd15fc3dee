import assert from "node:assert/strict";
import type { Values } from "../../../../src/core/contract/system";
import { english, render } from "../../../../src/core/text";
import { applyAnswer, readAnswer } from "../../../../src/vscode/setup/wizard/answer";
import { connectionFrom, type DraftConnection, emptyDraft } from "../../../../src/vscode/setup/wizard/draft";
import {
  agendaAfterChange,
  answerProblem,
  dropUnusedLogin,
  nextField,
} from "../../../../src/vscode/setup/wizard/questions";

const create = (system: string, values: Values) =>
  connectionFrom(emptyDraft(), { system, values, secrets: {}, ignored: [], notes: [] });
const brokers = ["a:9092"];

function read(connection: DraftConnection, name: string, typed: string) {
  const field = connection.system.fields.find((field) => field.name === name);
  assert.ok(field);
  const answer = readAnswer(connection, field, typed);
  return { field, answer, problem: answerProblem(connection, field, answer) };
}

/** Changes the first field, and expects questions for exactly the others. */
function change(connection: DraftConnection, answers: Readonly<Record<string, string>>): void {
  let agenda = agendaAfterChange(connection);
  for (const [index, [name, typed]] of Object.entries(answers).entries()) {
    const { field, answer, problem } = read(connection, name, typed);
    assert.equal(problem, undefined);
    agenda = { ...agenda, settled: [...agenda.settled, ...applyAnswer(connection, field, answer)] };
    if (field.options) dropUnusedLogin(connection, agenda);
    assert.equal(nextField(connection, agenda)?.name, Object.keys(answers)[index + 1]);
  }
}

describe("the wizard's questions", () => {
  it("follow the login mechanism, and drop the fields of the previous one", () => {
    const kafka = create("kafka", { brokers, ssl: true });
    change(kafka, { sasl: "plain", user: "u", password: "pw" });
    change(kafka, {
      sasl: "oauthbearer",
      "oauth.tokenUrl": "https://idp/t",
      "oauth.clientId": "c",
      "oauth.clientSecret": "s",
      "oauth.scope": "",
    });
    assert.deepEqual(kafka.secrets, { "oauth.clientSecret": "s" });
    change(kafka, { sasl: "aws-msk-iam", "aws.profile": "", "aws.region": "eu-west-1" });
    assert.deepEqual(kafka.values, { brokers, ssl: true, sasl: "aws-msk-iam", "aws.region": "eu-west-1" });
  });

  it("set and clear fields that belong together", () => {
    const redis = create("redis", { url: "rediss://h", user: "u" });
    change(redis, { cert: "/c", key: "/k" });
    change(redis, { cert: "" });
    change(redis, { key: "" });
    change(redis, { keyStore: "/s", keyStorePassword: "pw" });
  });

  it("split what is pasted into the box of a field", () => {
    const kafka = create("kafka", { brokers });
    change(kafka, { brokers: "bootstrap.servers=b:7" });
    change(kafka, { proxy: "socks5://u:p@w@p:1" });
    change(kafka, { "registry.url": "https://k:s@r" });
    assert.deepEqual(kafka.values, {
      brokers: ["b:7"],
      proxy: "socks5://u@p:1",
      "registry.url": "https://r",
      "registry.user": "k",
    });
    assert.deepEqual(kafka.secrets, { proxyPassword: "p@w", "registry.password": "s" });
  });

  it("take a command with arguments, and keep variables and an empty route", () => {
    const password = `\${env:PATH}`;
    const redis = create("redis", { url: "redis://h", ssh: "" });
    const changes: Record<string, string>[] = [
      { password },
      { password: "" },
      { ssh: "" },
      { passwordCommand: "vault read 'a, b'" },
    ];
    for (const answers of changes) change(redis, answers);
    assert.deepEqual(redis.values, { url: "redis://h", ssh: "", password, passwordCommand: ["vault", "read", "a, b"] });
  });

  it("refuse the string of another system without repeating its secret", () => {
    for (const typed of ["redis://:hunter2,x@h", "h:6380,password=hunter2", "redis-cli -a hunter2"]) {
      const { problem } = read(create("kafka", { brokers }), "brokers", typed);
      assert.ok(problem);
      assert.doesNotMatch(render(problem, english()), /hunter2/);
    }
  });
});
