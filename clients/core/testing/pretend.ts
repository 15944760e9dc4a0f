// For a condition that no real steps bring about alone.

/** Gives a getter or a method of this one object another value, until the result is called. */
export function pretend<T extends object>(object: T, name: keyof T, value: unknown): () => void {
  Object.defineProperty(object, name, { value, configurable: true });
  return () => void Reflect.deleteProperty(object, name);
}
