// Carries the modification time and the executable bit of a single file as parameters of the file's media type.

export interface Attributes {
  readonly modifiedMs: number;
  readonly isExecutable: boolean;
}

const PARAMETERS = /; rockpool-modified=(\d{1,15})(; rockpool-executable=1)?$/;

export function withAttributes(
  mediaType: string,
  { modifiedMs, isExecutable }: Attributes,
): string {
  const executable = isExecutable ? '; rockpool-executable=1' : '';
  return `${mediaType}; rockpool-modified=${Math.max(0, modifiedMs)}${executable}`;
}

export function attributesIn(mediaType: string): Attributes | undefined {
  const [, time, executable] = PARAMETERS.exec(mediaType) ?? [];
  if (time === undefined) return undefined;
  return { modifiedMs: Number(time), isExecutable: executable !== undefined };
}
