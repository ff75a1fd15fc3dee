import assert from "node:assert/strict";
import { importProject } from "./project";

const COMPOSE =
  'services:\n  namenode:\n    image: apache/hadoop:3\n    command: ["hdfs", "namenode"]\n    ports: ["9870:9870"]\n';

describe("the import of SPARK_REMOTE", () => {
  it("adds it to the HDFS of the same file, with its token as a secret", async () => {
    const env =
      "HDFS_URL=http://nn.example.com:9870\nSPARK_REMOTE='sc://spark.example.com:443/;token=k7Qx'\nREDIS_URL=redis://localhost\n";
    const { values, secrets, details } = await importProject({ ".env.staging": env });
    assert.deepEqual(
      values.map(({ spark }) => spark),
      ["sc://spark.example.com:443/;use_ssl=true", undefined],
    );
    assert.deepEqual(secrets[0], { sparkToken: "k7Qx" });
    assert.match(details, /“Run on Spark” uses spark.example.com:443/);
  });

  it("adds it to the project's container, which stays one preselected connection", async () => {
    const env = "HDFS_URL=http://namenode:9870\nSPARK_REMOTE=sc://localhost:15002\n";
    const { values, selected } = await importProject({ "compose.yaml": COMPOSE, ".env": env });
    assert.deepEqual(
      values.map(({ url, spark }) => [url, spark]),
      [["http://localhost:9870", "sc://localhost:15002"]],
    );
    assert.equal(selected.length, 1);
  });

  it("still imports the HDFS if the variable names no server", async () => {
    for (const remote of ["local[*]", "sc://${SPARK_HOST}:15002"]) {
      const { values } = await importProject({ ".env": `HDFS_URL=http://localhost:9870\nSPARK_REMOTE=${remote}\n` });
      assert.deepEqual(values, [{ url: "http://localhost:9870" }]);
    }
  });
});
