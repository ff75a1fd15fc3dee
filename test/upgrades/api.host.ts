// @needs redis kafka hdfs @core

import { api, localProfile, setProfiles, useProfile } from "../host/profiles";
import { apiActivityCalls, apiCalls, apiCauseCalls, apiPastCalls } from "./api-calls";
import { apiResults } from "./api-results";
import { assertSnapshot } from "./snapshot";

describe("the snapshot", () => {
  it("has the results of the API", async () => {
    await setProfiles([localProfile()]);
    const results: Record<string, unknown> = {};
    for (const call of [apiResults, apiCalls, apiCauseCalls, apiActivityCalls])
      Object.assign(results, await call(await api()));
    await useProfile({ ...localProfile(), name: "past" });
    assertSnapshot("api", { ...results, ...(await apiPastCalls(await api())) });
  });
});
