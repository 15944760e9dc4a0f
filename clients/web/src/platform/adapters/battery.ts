// The Battery Status API, which only Chromium has.

const LOW_LEVEL = 0.2;

/** The browser keeps these values current. */
interface Battery {
  readonly charging: boolean;
  readonly level: number;
}

/** Returns whether the battery is low. That is false until the browser has answered, and if it refuses. */
export function watchBattery(browser: object): () => boolean {
  let battery: Battery | undefined;
  (browser as { getBattery?(): Promise<Battery> }).getBattery?.().then(
    (answer) => {
      battery = answer;
    },
    () => {},
  );
  return () => battery !== undefined && !battery.charging && battery.level <= LOW_LEVEL;
}
