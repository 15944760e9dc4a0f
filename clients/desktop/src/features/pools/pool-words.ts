// Builds the texts about connections to members, about reports, and about what leaving a pool would lose. The names in
// these texts come from other people.

import type { StorageUse } from '@rockpool/client-core';
import { bytesInWords, countInWords, deviceInWords } from '@rockpool/client-core/for-commands';
import { shortId } from '../../agent/choose.ts';
import type { Connection, Named, ReportSummary } from '../../agent/pool-events.ts';
import type { PoolMembers } from '../../agent/pool-facts.ts';
import { plainLine } from '../../platform/plain-text.ts';

const PATHS: Readonly<Record<Connection['path'], string>> = {
  direct: 'direct',
  relayed: 'through a relay server',
  connecting: 'connecting',
  unreachable: 'cannot connect',
};

const FAULTS: Readonly<Record<ReportSummary['kind'], string>> = {
  twoRecords:
    'has signed two different messages for one place, so members may see different conversations. If it was restored from a backup, it repairs this by itself.',
  forged:
    'has signed a message in the name of another device, so it runs a changed program. Nobody was shown that message.',
};

/** Returns a table row with the device and how the device is reached. */
export function connectionRow({ device, path, through, roundTripMs }: Connection): string[] {
  const way = through === undefined ? PATHS[path] : `connected through ${deviceInWords(through)}`;
  return [deviceInWords(device), roundTripMs === undefined ? way : `${way}, ${roundTripMs} ms`];
}

/** Describes what the reported device has done, and lists the commands with which the person can respond. */
export function faultInWords(pool: Named, report: ReportSummary): string {
  const { kind, from, device, deviceName = shortId(device), isMine, isRemovable } = report;
  const who = isMine ? 'Your device' : `A device of ${from.name}`;
  const names = `${shortId(pool.id)} ${shortId(from.id)}`;
  const lines = [
    `${who} (${deviceName}) ${FAULTS[kind]}`,
    isMine
      ? `To shut it out: rockpool devices remove ${shortId(device)}`
      : `You can ask ${from.name} to shut it out.`,
    ...(isRemovable && !isMine ? [`To remove ${from.name}: rockpool pools remove ${names}`] : []),
    `To dismiss this report: rockpool pools dismiss ${names}`,
  ];
  return `${plainLine(pool.name)}  ${lines.map(plainLine).join('\n  ')}`;
}

export function leavingWarnings({ leaving }: PoolMembers, use?: StorageUse): readonly string[] {
  const { unsentMessages, hasUnsentDeletions, isBehind } = leaving;
  const { onlyMineFiles = 0, onlyMineBytes = 0 } = use ?? {};
  const files = `${countInWords(onlyMineFiles, 'file', 'files')} with ${bytesInWords(onlyMineBytes)}`;
  const unsent = countInWords(unsentMessages, 'message of yours is', 'messages of yours are');
  return [
    unsentMessages > 0 && `${unsent} with nobody else yet and will be lost.`,
    onlyMineFiles > 0 && `${files} may exist only on your devices, and will be erased.`,
    hasUnsentDeletions &&
      'Something that you deleted is still with the others, and will stay there.',
    isBehind &&
      'This device may lack messages of yours, if you have used another one or restored a backup. An owner then has to decide whether everybody gets them.',
  ].filter((warning) => typeof warning === 'string');
}
