// @needs own:redis java python @gate

import { HANDWRITTEN, NODE_REDLOCK, REDIS_PY, REDISSON } from "./libraries";
import { describeRecording } from "./suite";

// The trial runs all libraries everywhere.
const libraries = [REDIS_PY, NODE_REDLOCK];

describeRecording("Redis", { kind: "server", libraries: [...libraries, REDISSON] });
describeRecording("Redis", { kind: "server", libraries: HANDWRITTEN });
describeRecording("Valkey", { kind: "server", libraries, isValkey: true });
describeRecording("a cluster", { kind: "cluster", libraries });
describeRecording("three masters", { kind: "masters", libraries: [NODE_REDLOCK] });
