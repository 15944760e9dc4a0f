// Every text, edit and file has a label such as `m3`, and contains it in a form that can be found in any bytes.

const WRITTEN = /said-([a-z]+\d+)-end/g;

export function written(label: string): string {
  return `said-${label}-end`;
}

/** The beginning of a text. It does not count as that text, because a draft is a copy of its own. */
export function drafted(label: string): string {
  return `said-${label}-`;
}

export function labelsIn(content: string | Uint8Array): readonly string[] {
  const text = typeof content === 'string' ? content : Buffer.from(content).toString('latin1');
  return [...text.matchAll(WRITTEN)].map(([, label = '']) => label);
}

export function contentOfFile(label: string): Uint8Array {
  return new TextEncoder().encode(`The content of ${written(label)}.`);
}
