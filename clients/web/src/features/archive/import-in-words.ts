// Puts the report of an import into words.

import type { ImportReport } from '@rockpool/client-core';
import english from '../../../messages/en/archive.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

const t = texts('archive', english);

export function importInWords(report: ImportReport): string {
  const { messages, files, present, refusedMessages, refusedFiles } = report;
  const { foreignPools, newerPools = 0 } = report;
  const damagedPools = report.damagedPools - newerPools;
  const refused = { messages: refusedMessages, files: refusedFiles };
  return [
    t('report.imported', { messages, files }),
    present > 0 && t('report.present', { count: present }),
    refusedMessages + refusedFiles > 0 && t('report.refused', refused),
    foreignPools > 0 && t('report.foreign', { count: foreignPools }),
    damagedPools > 0 && t('report.damaged', { count: damagedPools }),
    newerPools > 0 && t('report.newer', { count: newerPools }),
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
}
