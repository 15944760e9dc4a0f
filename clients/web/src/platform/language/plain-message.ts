// Recognises messages that need no ICU formatting.

/** Returns true for a message without arguments and tags, which is shown without being parsed or formatted. */
export function isPlain(message: string): boolean {
  return !/[{<]/.test(message);
}
