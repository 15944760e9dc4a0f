// A fault that the engine once had, as an edit of its source. The edit is made while the source is loaded, so the product
// needs no switch for it.

import { registerHooks } from 'node:module';
import type { Property } from '../model/violation.ts';

export interface Mutant {
  readonly id: string;
  readonly mistake: string;
  /** The file is relative to `clients/core/src/`, and must have the text `from` exactly once. */
  readonly edits: readonly (readonly [file: string, from: string, to: string])[];
  /** With this seed, the steps pass with today's engine, and violate this property with the fault. */
  readonly seed: number;
  readonly steps: string;
  readonly violates: Property;
}

const SOURCES = new URL('../../../src/', import.meta.url).href;

/** To be called before the engine is loaded. `sources` is the URL to which the files are relative. */
export function putBack({ id, edits }: Pick<Mutant, 'id' | 'edits'>, sources = SOURCES): void {
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context);
      const due = edits.filter(([file]) => url === sources + file);
      if (due.length === 0) return loaded;
      const source = due.reduce((text, [file, from, to]) => {
        const parts = text.split(from);
        if (parts.length === 2) return parts.join(to);
        throw new Error(`mutant ${id}: ${file} has this text ${parts.length - 1} times: ${from}`);
      }, `${loaded.source}`);
      return { ...loaded, source };
    },
  });
}
