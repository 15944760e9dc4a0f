// The paths in the build of PDF.js's character map (CMap) files.

/** The path includes the version of PDF.js, because browsers cache assets for ever. */
export function cmapPath(version: string, name: string): string {
  return `assets/cmaps-${version}-${name}`;
}
