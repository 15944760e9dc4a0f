/** A message without arguments and tags is its own text: it is neither parsed nor formatted. */
export function isPlain(message: string): boolean {
  return !/[{<]/.test(message);
}
