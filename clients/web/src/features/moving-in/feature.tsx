// The feature that imports a WhatsApp chat and shows it. Only the button and the card are part of the page's first
// load.

import { History, Import } from 'lucide-react';
import english from '../../../messages/en/moving-in.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { inSharedPool, ofFile } from '../../shell/dialogs.tsx';
import type { Feature, MessageBodyProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { contentOnUse } from '../../ui/on-use.tsx';
import { isAttachments, isHistory, titleOf } from './history-entry.ts';
import { mayImport } from './shared-export.tsx';
import './history-card.css';

const t = texts('moving-in', english);

const ImportForm = contentOnUse(async () => (await import('./import-form.tsx')).ImportForm);
const HistoryView = contentOnUse(async () => (await import('./history-view.tsx')).HistoryView);

export const movingIn: Feature = {
  dialogs: {
    'import-chat': inSharedPool(
      ({ pool, onClose }) =>
        mayImport(pool) && (
          <Dialog title={t('import')} onClose={onClose}>
            <ImportForm pool={pool} onClose={onClose} />
          </Dialog>
        ),
    ),
    'imported-chat': ofFile(
      (props) =>
        isHistory(props.entry) && (
          <Dialog title={titleOf(props.entry)} onClose={props.onClose}>
            <HistoryView {...props} />
          </Dialog>
        ),
    ),
  },
  detailButtons: [
    ({ pool }) =>
      mayImport(pool) && (
        <Button variant="quiet" onClick={() => openDialog('import-chat')}>
          {t('import')}
        </Button>
      ),
  ],
  messageBodies: [{ takes: isHistory, Body: HistoryCard }],
  messageLabels: [
    { name: 'imported', Icon: Import, text: (it) => (isHistory(it) ? t('imported') : undefined) },
    {
      name: 'attachments',
      Icon: Import,
      text: (it) => (isAttachments(it) ? t('attachments') : undefined),
    },
  ],
  messageTraits: [(entry) => (isHistory(entry) ? { words: titleOf(entry) } : undefined)],
};

function HistoryCard({ entry, mark, tabIndex }: MessageBodyProps) {
  return (
    <>
      <p className="entry-text" dir="auto">
        <strong>{titleOf(entry)}</strong>
      </p>
      <p className="imported-open">
        <Button
          icon={<History aria-hidden="true" />}
          tabIndex={tabIndex}
          onClick={() => openDialog(`imported-chat/${entry.id}`)}
        >
          {t('open')}
        </Button>
      </p>
      {mark}
    </>
  );
}
