// Defines the schemas of the shared folders' JSON rows, in the forms that all releases have stored.

import { array, type Bytes, map, oneOf, type Schema, tuple } from '@rockpool/protocol';
import { AgentError } from '../../platform/agent-errors.ts';

const ofType =
  <T>(type: string): Schema<T> =>
  (value) =>
    typeof value === type ? undefined : `must be a ${type}`;
// Paths and times come from file systems, so the protocol's rules for texts and integers do not apply to those values.
const [text, number, flag] = [
  ofType<string>('string'),
  ofType<number>('number'),
  ofType<boolean>('boolean'),
];
const paths = array(text, Infinity);

/**
 * Builds the schema of a map that tolerates unknown fields, because releases have stored whole objects. Adding a field
 * that matters requires a new version.
 */
const fields: typeof map = (required, optional) => {
  const schema = map(required, optional);
  // `known` is called only if the strict check fails, because `known` makes a copy, which is slow for a folder of many
  // files.
  return (value) => schema(value) && schema(schema.known?.(value));
};

/**
 * This version covers all rows of one folder. Releases up to 0.3.0 stored no version, which means version 1. Version 2
 * has stored maps.
 */
export const INDEX_VERSION = 2;
export const versionSchema = map({ v: oneOf(1, INDEX_VERSION) });

export const settingsSchema = fields(
  {
    id: text,
    pool: text,
    definition: text,
    root: text,
    writer: number,
    isReadOnly: flag,
    wanted: paths,
    binBytes: number,
    isEmptied: flag,
  },
  {
    freed: paths,
    binLoss: fields({ atMs: number, versions: number, files: number }),
    isPaused: flag,
    isRecovering: flag,
    ignoresLitter: flag,
    historySinceMs: number,
    ignoreRules: text,
    heldRules: array(array(tuple(text, array(text, Infinity)), Infinity), Infinity),
    isKept: flag,
    poolLostMs: number,
  },
);

const kind = oneOf('deleted', 'folder', 'link', 'file');
const vector = array(tuple(number, number), Infinity);

export const pageSchema = <T>(value: Schema<T>) =>
  map(
    { keys: paths },
    { values: array(value, Infinity), children: array(number, Infinity), lastId: number },
  );
export const countSchema = number;
export const pathSchema = text;
export const storedVersionsSchema = array(
  tuple(kind, number, text, flag, number, vector, text),
  Infinity,
);
export const storedHeldSchema = tuple(
  kind,
  number,
  text,
  number,
  vector,
  text,
  flag,
  flag,
  flag,
  map({}, { hashes: text, birth: text, since: number }),
);
export const totalsSchema = map({
  versions: number,
  counts: map({ files: number, bytes: number, conflicts: number, unshared: number }),
  lacked: map({ files: number, bytes: number }),
});

/** Version 1 had such a row for each path of the disk. */
export const heldRowSchema = tuple(
  text,
  fields(
    {
      kind,
      size: number,
      data: text,
      isExecutable: flag,
      modifiedMs: number,
      vector,
      stamp: text,
      hasExecuteBit: flag,
    },
    { isUnshared: flag, hashes: text, birth: text, since: number },
  ),
);

export const timesSchema = fields(
  { madeMs: number },
  { replacedMs: number, size: number, author: text },
);
export const formerSchema = tuple(text, text);
export const markerSchema = fields(
  { writer: number, generation: number, identity: text },
  { labels: array(text, Infinity) },
);
export const binnedSchema = fields(
  { path: text, version: number, size: number, modifiedMs: number },
  { data: text, hashes: text },
);
export const deviceSchema = fields(
  { files: number, bytes: number, atMs: number, generation: number },
  { inStepMs: number },
);

/** Throws AgentError for an invalid row, because a skipped row could count as a deleted file. */
export function decodeRow<T>(key: string, row: Bytes, schema: Schema<T>): T {
  let value: unknown;
  try {
    value = JSON.parse(Buffer.from(row).toString());
  } catch {
    throw new AgentError('AGENT_STORE_DAMAGED', `The row ${key} is no JSON.`);
  }
  const problem = schema(value);
  if (problem === undefined) return value as T;
  const code = schema.isNewer?.(value) ? 'AGENT_STORE_VERSION' : 'AGENT_STORE_DAMAGED';
  throw new AgentError(code, `The row ${key} does not fit: ${problem}.`);
}
