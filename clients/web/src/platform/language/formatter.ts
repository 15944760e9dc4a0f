import { language } from './language.ts';

/** Makes an `Intl` formatter once for each locale and style, because making one is slow. */
export function formatter<Style extends string | number, Formatter>(
  make: (locale: string | undefined, style: Style) => Formatter,
): (style: Style) => Formatter {
  const known = new Map<string, Formatter>();
  return (style) => {
    const { locale } = language();
    const key = `${locale} ${style}`;
    const made = known.get(key) ?? make(locale, style);
    known.set(key, made);
    return made;
  };
}
