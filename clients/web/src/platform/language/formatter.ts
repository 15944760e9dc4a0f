// Caches `Intl` formatters.

import { language } from './language.ts';

const HALF_YEAR_MS = 183 * 24 * 3600 * 1000;

/**
 * Returns a key that changes with the device's time zone. The key consists of the UTC offsets in both seasons, because
 * getting the zone's name would need a new formatter.
 */
export function zoneKey(): string {
  return [0, HALF_YEAR_MS].map((agoMs) => new Date(Date.now() - agoMs).getTimezoneOffset()).join();
}

/** Makes an `Intl` formatter once for each locale, zone and style, because making one is slow. */
export function formatter<Style extends string | number, Formatter>(
  make: (locale: string | undefined, style: Style) => Formatter,
): (style: Style) => Formatter {
  const known = new Map<string, Formatter>();
  return (style) => {
    const { locale } = language();
    const key = `${locale} ${zoneKey()} ${style}`;
    const made = known.get(key) ?? make(locale, style);
    known.set(key, made);
    return made;
  };
}
