// Names the files in the build that contain the character maps of PDF.js.

/** The path includes the version of PDF.js, because browsers cache assets for ever. */
export function cmapPath(version: string, name: string): string {
  return `assets/cmaps-${version}-${name}`;
}
