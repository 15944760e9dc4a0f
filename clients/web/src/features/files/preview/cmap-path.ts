/** The path of a PDF.js character map in the build. It includes the version, because browsers cache assets for ever. */
export function cmapPath(version: string, name: string): string {
  return `assets/cmaps-${version}-${name}`;
}
