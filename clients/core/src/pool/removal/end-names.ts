// [POOL-15] The names of logs in a `pool.end`. An entry has no field for the device, and a device keeps its incarnations when it
// renews its keys. So the incarnation names the log of the newest keys if that is the longest, and all others get a mixed name.

import { type Bytes, equalBytes, type LogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import { logIdOf } from '../../records/logs/device-log.ts';
import type { End } from '../../records/logs/log-ends.ts';

/** The ends of the logs that a device has written with one of its keys. */
interface EndsOfKeys {
  /** The id (hex) that the device had with them. */
  readonly device: string;
  /** The id (hex) that it has had since, if it has renewed them. */
  readonly renewedAs: string | undefined;
  readonly ends: readonly LogEnd[];
}

/** The incarnation XOR the first bytes of the device's id. */
export function mixedName(logKey: string): Bytes {
  const [device, incarnation] = logIdOf(logKey);
  return incarnation.map((byte, at) => byte ^ (device[at] ?? 0));
}

/**
 * For a statement that leaves logs out. An entry under the incarnation would also end those, at a record that they do not
 * have, and no ruling could mend that.
 */
export function mixedEntry([logKey, { count, id }]: readonly [string, End]): LogEnd {
  return [mixedName(logKey), count, id];
}

/** An entry that refers to a ruling by its id. Releases up to 0.4.0 read it as the end of a log that they do not know. */
export function rulingEntry(id: Bytes): LogEnd {
  return [id.slice(0, 16), 0, id];
}

/**
 * The entries for a person's logs, given with the newest keys first. b3f8dd52 reads only the newest statement, so the entries
 * of an `earlier` one are repeated. It knows no mixed names, and cuts all logs of an incarnation at one count. So a copy of
 * the longest end follows for each incarnation that has no entry yet.
 */
export function entriesFor(all: readonly EndsOfKeys[], earlier: readonly LogEnd[]): LogEnd[] {
  const named: LogEnd[] = [];
  const lacking: LogEnd[] = [];
  const longestFirst = all.flatMap(({ ends }) => ends).sort((a, b) => b[1] - a[1]);
  /** By device id: the incarnations of its logs, and of those that it wrote with later keys. */
  const incarnations = new Map<string, readonly Bytes[]>();
  for (const { device, renewedAs, ends } of all) {
    const nameOf = (incarnation: Bytes) => mixedName(`${device}/${toHex(incarnation)}`);
    const later = incarnations.get(renewedAs ?? '') ?? [];
    incarnations.set(device, [...later, ...ends.map(([incarnation]) => incarnation)]);
    // Without an entry, a log that is not held here would get the end of the later keys' log, and look forked.
    for (const incarnation of later) lacking.push([nameOf(incarnation), 0, NO_RECORD]);
    for (const [incarnation, ...end] of ends) {
      // A restored backup can renew the same keys again, so two keys that are not replaced may share an incarnation too.
      const isSame = ([name]: LogEnd) => equalBytes(name, incarnation);
      const isShorter = end[0] < (longestFirst.find(isSame)?.[1] ?? 0);
      const isMixed = renewedAs !== undefined || isShorter || named.some(isSame);
      named.push([isMixed ? nameOf(incarnation) : incarnation, ...end]);
    }
  }
  const entries = [...named, ...earlier, ...longestFirst, ...lacking];
  const names = entries.map(([name]) => toHex(name));
  return entries.filter(([name], at) => names.indexOf(toHex(name)) === at);
}

/** Gives a log the end that a ruling has kept. A copy under its incarnation stays that of the longest end. */
export function withKeptEnd(
  entries: readonly LogEnd[],
  logKey: string,
  name: Bytes,
  end: End,
): readonly LogEnd[] {
  const [, incarnation] = logIdOf(logKey);
  const plain = entries.find(([it]) => equalBytes(it, incarnation));
  const isCopy = plain && entries.find(([, , last]) => equalBytes(last, plain[2])) !== plain;
  if (!isCopy) return withEnd(entries, name, end);
  const others = entries.filter((it) => it !== plain);
  const copy: LogEnd = end.count > plain[1] ? [incarnation, end.count, end.id] : plain;
  return [...withEnd(others, mixedName(logKey), end), copy];
}

/** Gives the first entry of this name another end, and its copy too. Adds an entry if there is none. */
export function withEnd(
  entries: readonly LogEnd[],
  name: Bytes,
  { count, id }: End,
): readonly LogEnd[] {
  const first = entries.findIndex(([it]) => equalBytes(it, name));
  const [, , formerLast] = entries[first] ?? [];
  if (formerLast === undefined) return [...entries, [name, count, id]];
  return entries.map((entry, at): LogEnd => {
    const isCopy = at > first && entry[1] > 0 && equalBytes(entry[2], formerLast);
    return at === first || isCopy ? [entry[0], count, id] : entry;
  });
}

/**
 * The ends by name (hex). An entry that repeats an earlier entry's last record is a copy for b3f8dd52, and gets a count of 0.
 * It is not skipped: b3f8dd52 ends the newest keys' log there, so an author who joins again must begin a new log.
 */
export function endsByName(entries: readonly LogEnd[]): ReadonlyMap<string, readonly End[]> {
  const lasts = entries.map(([, , last]) => toHex(last));
  const ends = new Map<string, readonly End[]>();
  for (const [at, [name, count, id]] of entries.entries()) {
    const end = lasts.indexOf(toHex(id)) === at ? { count, id } : { count: 0, id: NO_RECORD };
    ends.set(toHex(name), [...(ends.get(toHex(name)) ?? []), end]);
  }
  return ends;
}
