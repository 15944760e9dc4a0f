import { language } from './language.ts';

const HALF_YEAR_MS = 183 * 24 * 3600 * 1000;

/** Changes with the device's time zone. The zone's name would cost a new formatter, so this has its offsets in both seasons. */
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
