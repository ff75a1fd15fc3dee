// @needs own:redis java python

import { HANDWRITTEN, NODE_REDLOCK, REDIS_PY, REDISSON, REDSYNC } from "./libraries";
import { describeRecording } from "./suite";

const lateStarts = 2;

// On a very busy machine, a recording cannot keep up with all libraries at once.
for (const libraries of [[REDIS_PY, REDISSON], [NODE_REDLOCK, REDSYNC], HANDWRITTEN]) {
  describeRecording("Redis", { kind: "server", libraries, withSlow: true, lateStarts });
  describeRecording("Valkey", { kind: "server", libraries, isValkey: true, lateStarts });
  describeRecording("a cluster", { kind: "cluster", libraries, withSlow: true, lateStarts });
}
describeRecording("three masters", { kind: "masters", libraries: [NODE_REDLOCK, REDSYNC], lateStarts });
