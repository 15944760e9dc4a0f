// Detects a low battery through the Battery Status API, which only Chromium has.

const LOW_LEVEL = 0.2;

/** The browser keeps these values current. */
interface Battery {
  readonly charging: boolean;
  readonly level: number;
}

/**
 * Returns a function that tells whether the battery is low. The function returns false until the browser has answered,
 * and if the browser refuses.
 */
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
