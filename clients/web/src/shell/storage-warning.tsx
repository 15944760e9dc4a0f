import { useSyncExternalStore } from 'react';
import type { StorageWarnings } from '../platform/adapters/storage-warnings.ts';
import { Button } from '../ui/button.tsx';
import { t } from './bar-texts.ts';
import './storage-warning.css';

/** Shown at the top of the page until dismissed. */
export function StorageWarningBar({ notes }: { readonly notes: StorageWarnings }) {
  const note = useSyncExternalStore(notes.subscribe, notes.current);
  if (note === undefined) return null;
  return (
    <div className="device-note" role="status">
      <p>{t(`storage.${note}`)}</p>
      <Button look="quiet" onClick={notes.dismiss}>
        {t('ok')}
      </Button>
    </div>
  );
}
