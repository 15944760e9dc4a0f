// Builds the default device name of this browser, such as `Firefox on Windows`.

import { toCleanLine } from '@rockpool/protocol';
import english from '../../../messages/en/adapters.json' with { type: 'json' };
import { texts } from '../language/texts.ts';

const t = texts('adapters', english);

/** The first match counts, because most user agent strings name other browsers as well. */
const BROWSERS = [
  ['Edge', /\bEdg/],
  ['Opera', /\bOPR\//],
  ['Samsung Internet', /\bSamsungBrowser\//],
  ['Firefox', /\b(Firefox|FxiOS)\//],
  ['Chrome', /\b(Chrome|HeadlessChrome|CriOS)\//],
  ['Safari', /\bSafari\//],
] as const;
const SYSTEMS = [
  ['iPhone', /\biPhone\b/],
  ['iPad', /\biPad\b/],
  ['Android', /\bAndroid\b/],
  ['Windows', /\bWindows\b/],
  ['ChromeOS', /\bCrOS\b/],
  ['Mac', /\bMacintosh\b/],
  ['Linux', /\bLinux\b/],
] as const;

export function systemName(userAgent: string) {
  return SYSTEMS.find(([, pattern]) => pattern.test(userAgent))?.[0];
}

export function browserName(userAgent: string): string {
  const system = systemName(userAgent);
  const browser = BROWSERS.find(([, pattern]) => pattern.test(userAgent))?.[0] ?? t('browser');
  const name = system === undefined ? browser : t('browserOnSystem', { browser, system });
  // Right-to-left translations put bidi isolation characters around the arguments, but a name in a record must not
  // contain such characters.
  return toCleanLine(name);
}
