// Builds the messages that `rockpool send` prints about the delivery of files.

import { bytesInWords, countInWords } from '@rockpool/client-core/for-commands';
import type { Recipient } from '../../agent/pool-facts.ts';
import { plainLine } from '../../platform/plain-text.ts';

const NAMES_SHOWN_MAX = 10;

type Pool = Pick<Recipient, 'name' | 'members' | 'isOwn' | 'device'>;

interface OfferFacts {
  readonly name: string;
  readonly size: number;
  readonly files: number | undefined;
  readonly isEarlier: boolean | undefined;
  readonly isInPlace: boolean | undefined;
  readonly onRequest: boolean | undefined;
}

export function offeredMessage(offer: OfferFacts, pool: Pool): string {
  const { name, size, files, isEarlier, isInPlace, onRequest } = offer;
  const count = files === undefined ? '' : `${countInWords(files, 'file', 'files')}, `;
  const where = `offered in ${pool.name} (${count}${bytesInWords(size)})`;
  return [
    isEarlier
      ? `${name} is already ${where}; use --again to offer it again.`
      : `${name} is ${where}.`,
    isInPlace && 'It is read in place, so leave it as it is until it is delivered.',
    onRequest &&
      'A file of this size is not downloaded automatically: recipients use Fetch in the browser, or rockpool receive.',
  ]
    .filter(Boolean)
    .join(' ');
}

export function deliveredMessage(
  file: string,
  devices: number,
  { name, members, device }: Pool,
): string {
  if (device !== undefined) return plainLine(`${file} is on ${device.name}.`);
  const where =
    members > 1
      ? `${countInWords(devices, 'device', 'devices')} of other people`
      : countInWords(devices, 'other device', 'other devices');
  return plainLine(`${file} is on ${where} in ${name}.`);
}

export function mailboxRefusalMessage(file: string, why: 'tooLarge' | 'noRoom'): string {
  const reason =
    why === 'tooLarge'
      ? `${file} is too large for the mailbox`
      : `The mailbox has no room for ${file}`;
  return `${reason}, so it goes directly, while a recipient is online.`;
}

export function noSpaceMessage(file: string, person: string): string {
  return `A device of ${person} has too little free space for ${file}. The file waits until somebody makes room there and asks for it.`;
}

/** Returns the message for when no recipient is online. `awaited` has the names of some of the recipients. */
export function nobodyOnlineMessage(awaited: readonly string[], pool: Pool): string {
  return plainLine(
    `${whoIsAwaited(awaited, pool)} has to come online. The agent then delivers the file, even if you stop this command with Ctrl-C.`,
  );
}

function whoIsAwaited(awaited: readonly string[], { name, members, isOwn, device }: Pool): string {
  if (device !== undefined) return device.name;
  if (isOwn) return 'One of your other devices';
  return awaited.length === 0
    ? `Nobody else is in ${name}, and none of your other devices is online. One of these devices`
    : `Nobody else in ${name} is online. ${joinWithOr(awaited, members - 1)}`;
}

/** Returns the message that lists the files that an interrupted `rockpool send` has not offered or delivered. */
export function unfinishedMessage(
  notOffered: readonly string[],
  notDelivered: readonly string[],
  hasOriginals = false,
): string {
  const sentences: string[] = [];
  if (notDelivered.length > 0) {
    sentences.push(`The agent continues to deliver ${joinNames(notDelivered)}.`);
    if (hasOriginals) sentences.push('Leave the originals as they are, or send them with --copy.');
  }
  if (notOffered.length > 0) {
    sentences.push(
      `Not offered: ${joinNames(notOffered)}. Run the same command again to offer the missing files.`,
    );
  }
  return sentences.join(' ');
}

function joinNames(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN_MAX;
  const shown = names.slice(0, NAMES_SHOWN_MAX).map((it) => (it === '-' ? 'standard input' : it));
  return shown.join(', ') + (more > 0 ? ` and ${more} more` : '');
}

function joinWithOr(names: readonly string[], people: number): string {
  const all = people > names.length ? [...names, 'somebody else'] : names;
  const last = all.at(-1) ?? '';
  return all.length > 1 ? `${all.slice(0, -1).join(', ')} or ${last}` : last;
}
