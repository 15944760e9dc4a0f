// [BOARD-1] Encodes and decodes the Yjs updates of a board. Each update sets keys of one map and refers to no other
// update, so it applies even if other records are missing. An update is written with client id 0, and applied with its
// record's `order` as the client id, because Yjs resolves a conflict on a key in favour of the greater client id.

import { BOARD_UPDATE_BYTES_MAX } from '@rockpool/protocol/limits';
import * as Y from 'yjs';
import { BODY, type Body, idOf, isValid, type Patch } from './shape.ts';

export const ROOT = 'b';

/** Encodes a patch as one update, without a limit on its size. */
export function encodePatch(patch: Patch): Uint8Array {
  const doc = new Y.Doc();
  doc.clientID = 0;
  const values = doc.getMap(ROOT);
  doc.transact(() => {
    for (const [key, value] of patch) values.set(key, value);
  });
  return Y.encodeStateAsUpdate(doc);
}

type Parts = readonly (readonly [Patch, Uint8Array])[];

const groupKeyOf = ([key, value]: [string, unknown]) =>
  value instanceof Uint8Array ? key : idOf(key);

/**
 * Splits a patch into parts that each fit into a record. The fields of a shape stay together. [BOARD-6] A text, a stroke and a piece
 * of an image each get a record of their own, because only whole records can be retracted.
 */
export function splitPatch(patch: Patch): Parts {
  const recordOf = (entry: [string, unknown]) => {
    const kind = (patch.get(BODY + idOf(entry[0])) as Body | undefined)?.kind;
    const isApart = entry[1] instanceof Uint8Array || kind === 'text' || kind === 'pen';
    return isApart ? groupKeyOf(entry) : '';
  };
  return [...Map.groupBy(patch, recordOf).values()].flatMap((it) => splitBySize(new Map(it)));
}

function splitBySize(patch: Patch): Parts {
  if (patch.size === 0) return [];
  const update = encodePatch(patch);
  if (update.length <= BOARD_UPDATE_BYTES_MAX || patch.size === 1) return [[patch, update]];
  const groups = [...Map.groupBy(patch, groupKeyOf).values()];
  if (groups.length === 1) return [[patch, update]];
  const parts = Math.ceil((1.1 * update.length) / BOARD_UPDATE_BYTES_MAX);
  const size = Math.ceil(groups.length / parts);
  return Array.from({ length: Math.ceil(groups.length / size) }).flatMap((_, at) =>
    splitBySize(new Map(groups.slice(at * size, (at + 1) * size).flat())),
  );
}

/** Returns undefined unless the update only sets keys, each once and to a valid value. This function never throws. */
export function decodePatch(update: Uint8Array): Patch | undefined {
  if (update.length > BOARD_UPDATE_BYTES_MAX || clientIdOffset(update) === undefined)
    return undefined;
  try {
    // A copy is decoded, because the decoder would read past the end of a view into its underlying buffer.
    const { structs, ds } = Y.decodeUpdate(new Uint8Array(update));
    const patch = new Map<string, unknown>();
    for (const item of structs) {
      if (!(item instanceof Y.Item) || item.length !== 1) return undefined;
      const { content, parentSub: key } = item;
      const isPlain = content instanceof Y.ContentAny || content instanceof Y.ContentBinary;
      // Yjs encodes an item's parent only if the item refers to no neighbouring item. Checking the parent therefore
      // also refuses items that depend on other items.
      if (!isPlain || key === null || (item.parent as unknown) !== ROOT) return undefined;
      const [value] = content.getContent();
      if (patch.has(key) || !isValid(key, value)) return undefined;
      patch.set(key, value);
    }
    return ds.clients.size === 0 && patch.size > 0 ? patch : undefined;
  } catch {
    return undefined;
  }
}

/** Rewrites an update to have another Yjs client id. The update must be one that `decodePatch` accepts. */
export function withClientId(update: Uint8Array, client: number): Uint8Array {
  const at = clientIdOffset(update) ?? 0;
  const head = [...update.subarray(0, at)];
  let rest = client;
  for (; rest > 127; rest = Math.floor(rest / 128)) head.push(128 + (rest % 128));
  head.push(rest);
  const changed = new Uint8Array(head.length + update.length - at - 1);
  changed.set(head);
  changed.set(update.subarray(at + 1), head.length);
  return changed;
}

/**
 * Returns the offset of the client id, or undefined if the update's header is not as expected. The header is: the
 * number of clients (1), the number of items (one or two bytes), the client id (0) and the clock (0).
 */
function clientIdOffset(update: Uint8Array): number | undefined {
  const at = (update[1] ?? 0) < 128 ? 2 : 3;
  const hasCount = (update[at - 1] ?? 128) < 128;
  return update[0] === 1 && hasCount && update[at] === 0 && update[at + 1] === 0 ? at : undefined;
}
