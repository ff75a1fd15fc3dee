import { getUserZone, setUserZone } from "../../src/core/input/shown-zones";

/** Puts the user and the process into a zone for the tests of a `describe`. */
export function useTimeZone(zone: string): void {
  const [{ TZ }, userZone] = [process.env, getUserZone()];
  before(() => {
    process.env.TZ = zone;
    setUserZone(zone);
  });
  after(() => {
    if (TZ === undefined) delete process.env.TZ;
    else process.env.TZ = TZ;
    setUserZone(userZone);
  });
}
