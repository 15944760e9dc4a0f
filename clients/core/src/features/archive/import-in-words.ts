// Summarises the result of an import for the person.

import { countInWords } from '../../base/text/words.ts';
import type { ImportReport } from './api.ts';

/** Returns sentences that say what the import added, and what it refused and why. */
export function importInWords(report: ImportReport): string {
  const { present, refusedMessages, refusedFiles, foreignPools, newerPools = 0 } = report;
  const damagedPools = report.damagedPools - newerPools;
  const sentences = [`Imported ${messagesAndFiles(report.messages, report.files)}.`];
  if (present > 0) sentences.push(`${present} ${present === 1 ? 'was' : 'were'} here already.`);
  if (refusedMessages + refusedFiles > 0) {
    const refused = messagesAndFiles(refusedMessages, refusedFiles);
    sentences.push(`Refused ${refused}: damaged, changed, or not from a member.`);
  }
  if (foreignPools > 0) {
    const pools = countInWords(foreignPools, 'pool', 'pools');
    sentences.push(`Left out ${pools} of which you are no member.`);
  }
  if (damagedPools > 0) {
    const histories = countInWords(damagedPools, 'pool is', 'pools are');
    sentences.push(`The history of ${histories} damaged or incomplete: use another copy.`);
  }
  if (newerPools > 0) {
    const pools = countInWords(newerPools, 'pool', 'pools');
    sentences.push(`A newer version has exported ${pools}: update Rockpool, and import again.`);
  }
  return sentences.join(' ');
}

function messagesAndFiles(messages: number, files: number): string {
  const texts = countInWords(messages, 'message', 'messages');
  return files === 0 ? texts : `${texts} and ${countInWords(files, 'file', 'files')}`;
}
