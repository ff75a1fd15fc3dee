import { ABSURD, bombAt } from "./absurd";
import type { FaultCluster } from "./fault-cluster";

/** What no server would answer, and what one can be made to. */
export function absurdAnswers(cluster: FaultCluster): void {
  describe("an answer of absurd size", () => {
    for (const { fault, codes, make } of ABSURD) {
      it(fault, async () => {
        const { subject, end } = await make();
        try {
          await cluster.trial(fault, subject, codes);
        } finally {
          await end();
        }
      });
    }

    it("Kafka: a record of 200 MB in a batch of 200 KB", async () => {
      const subject = { ...cluster.subjects.at("kafka", cluster.subjects.portOf("kafka")), look: bombAt("bomb") };
      await cluster.trial("decompression bomb", subject, ["tooLarge"]);
    });

    it("Kafka: a record of lists in lists", async () => {
      const subject = { ...cluster.subjects.at("kafka", cluster.subjects.portOf("kafka")), look: bombAt("deep") };
      await cluster.trial("deep nesting", subject, ["shown"]);
    });
  });
}
