import { useState } from 'react';
import { pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { rich } from '../../platform/language/rich.ts';
import { t } from '../../shell/bar-texts.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { dayInWords, timeInWords } from '../../ui/words.ts';
import { DevicesDialog } from './devices-dialog.tsx';
import { UndoPaperKeyUse } from './undo-paper-key-use.tsx';
import '../../shell/storage-warning.css';

const SEEN_KEY = 'rockpool-paper-key-use-seen';

/** Shown on the person's other devices after somebody came into the account with the paper key, until it is dismissed. */
export function PaperKeyUsedBar({ usedMs }: { readonly usedMs: number }) {
  const storage = pageStorage();
  const [seenMs, setSeenMs] = useState(() => Number(storage.getItem(SEEN_KEY) ?? 0));
  const [dialog, setDialog] = useState<'undo' | 'newPaperKey'>();
  if (usedMs <= seenMs) return null;
  const dismiss = () => {
    setSeenMs(usedMs);
    try {
      storage.setItem(SEEN_KEY, String(usedMs));
    } catch {
      // The disk is full, so the bar appears again at the next start.
    }
  };
  const close = () => setDialog(undefined);
  return (
    <div className="device-note device-note-long" role="alert">
      <p>
        {rich(t, 'paperKeyUsed', {
          day: dayInWords(usedMs, Date.now()),
          time: timeInWords(usedMs),
        })}
      </p>
      <Button look="quiet" onClick={() => setDialog('undo')}>
        {t('notMe')}
      </Button>
      <Button look="quiet" onClick={dismiss}>
        {t('me')}
      </Button>
      {dialog === 'undo' && (
        <Dialog title={t('shutOut')} onClose={close}>
          <UndoPaperKeyUse
            afterMs={seenMs}
            onCancel={close}
            onUndone={() => setDialog('newPaperKey')}
          />
        </Dialog>
      )}
      {dialog === 'newPaperKey' && <DevicesDialog first="paperKey" onClose={dismiss} />}
    </div>
  );
}
