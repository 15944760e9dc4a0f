// The options of `npm run e2e`. They reach Playwright's workers in a variable.
import { join } from 'node:path';

export const OPTIONS_VARIABLE = 'JOURNEY_OPTIONS';

export interface JourneyOptions {
  readonly shotsDirectory?: string | undefined;
  readonly minutes?: number | undefined;
  readonly seed?: number | undefined;
  readonly pairs?: string | undefined;
  readonly write?: boolean;
}

export const options: JourneyOptions = JSON.parse(process.env[OPTIONS_VARIABLE] ?? '{}');

/** Takes a screenshot if the run has `--shots`. */
export async function keepShot(
  screen: { screenshot(path: string): Promise<void> },
  name: string,
): Promise<void> {
  if (options.shotsDirectory) await screen.screenshot(join(options.shotsDirectory, `${name}.png`));
}
