/** Acute, diaeresis, dot above and circumflex: with one of them, most letters have a glyph of their own. */
const ACCENTS = ['\u0301', '\u0308', '\u0307', '\u0302'];

/** Gives each letter an accent. It stays readable, and a letter without one stands out as not translated. */
export function accented(text: string): string {
  return text.replace(/[A-Za-z]/g, (letter) => {
    const forms = ACCENTS.map((accent) => (letter + accent).normalize('NFC'));
    return forms.find((form) => form.length === 1) ?? `${letter}\u0307`;
  });
}
