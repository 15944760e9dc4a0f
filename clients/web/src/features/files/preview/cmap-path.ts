/** Where the build has a character map of PDF.js. Browsers keep assets for ever, so the name includes the version. */
export function cmapPath(version: string, name: string): string {
  return `assets/cmaps-${version}-${name}`;
}
