// Computes and applies the patches that send a changed view to a client. A patch refers to what stayed the same, so
// that it is small, and so that unchanged parts keep their object identity in the client too.

/** A patch is undefined if nothing changed. */
export type Patch =
  | undefined
  | { readonly value: unknown }
  | { readonly changed: Readonly<Record<string, Patch>>; readonly removed: readonly string[] }
  /** Each item refers to an index in the former array, and takes that element either unchanged or patched. */
  | { readonly items: readonly (number | readonly [index: number, patch: Patch])[] };

type Fields = Readonly<Record<string, unknown>>;

export function patchBetween(before: unknown, after: unknown): Patch {
  if (Object.is(before, after)) return undefined;
  if (Array.isArray(before) && Array.isArray(after)) return arrayPatch(before, after);
  if (isPlainObject(before) && isPlainObject(after)) return objectPatch(before, after);
  return { value: after };
}

export function applyPatch(before: unknown, patch: Patch): unknown {
  if (patch === undefined) return before;
  if ('value' in patch) return patch.value;
  if ('items' in patch) {
    const items = before as readonly unknown[];
    return patch.items.map((item) =>
      typeof item === 'number' ? items[item] : applyPatch(items[item[0]], item[1]),
    );
  }
  const after = { ...(before as Fields) };
  for (const key of patch.removed) delete after[key];
  for (const [key, change] of Object.entries(patch.changed)) {
    after[key] = applyPatch(after[key], change);
  }
  return after;
}

export function isPlainObject(value: unknown): value is Fields {
  return value instanceof Object && Object.getPrototypeOf(value) === Object.prototype;
}

function objectPatch(before: Fields, after: Fields): Patch {
  const changed = Object.entries(after).flatMap(([key, value]) => {
    const patch = Object.hasOwn(before, key) ? patchBetween(before[key], value) : { value };
    return patch === undefined ? [] : [[key, patch] as const];
  });
  const removed = Object.keys(before).filter((key) => !Object.hasOwn(after, key));
  if (changed.length + removed.length === 0) return undefined;
  return { changed: Object.fromEntries(changed), removed };
}

function arrayPatch(before: readonly unknown[], after: readonly unknown[]): Patch {
  const indexes = new Map(before.map((item, index) => [identityOf(item), index]));
  const items = after.map((item, at) => {
    const identity = identityOf(item);
    const index = identityOf(before[at]) === identity ? at : (indexes.get(identity) ?? at);
    const patch = index < before.length ? patchBetween(before[index], item) : { value: item };
    return patch === undefined ? index : ([index, patch] as const);
  });
  const isSame = before.length === after.length && items.every((item, at) => item === at);
  return isSame ? undefined : { items };
}

/** Items with an `id`, such as pools and entries, are matched by it, even if they have moved and changed. */
function identityOf(item: unknown): unknown {
  return isPlainObject(item) ? (item['id'] ?? item) : item;
}
