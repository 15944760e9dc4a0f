// The dialog that quits the agent. The tray icon can do that too, but not every desktop shows tray icons.

import { useCallback, useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { usePolled } from '../../ui/use-polled.ts';
import { FolderList } from '../shared-folders/folder-list.tsx';
import { t as ofFolders } from '../shared-folders/state-words.ts';
import { useAgent } from '../window/agent-work.ts';
import { quitting, t } from '../window/window-banners.tsx';

const UNSENT_POLL_MS = 500;

export function QuitDialog({ onClose }: { readonly onClose: () => void }) {
  const askAgent = useAgent();
  const { busy, error, run } = useAction();
  const [isStopping, setStopping] = useState(false);
  const read = useCallback(() => askAgent('unsentFolders', { waits: false }), [askAgent]);
  const { value: unsent = [], refresh } = usePolled(read, UNSENT_POLL_MS);
  const quit = async () => {
    // Shared folders may have unsent changes that the dialog does not list yet. If so, it lists them instead of
    // quitting, and the person must click again.
    if (unsent.length === 0) {
      const staying = await run(() => askAgent('unsentFolders', { waits: true }));
      if (!staying.ok || staying.value.length > 0) return refresh();
    }
    quitting.isAsked = true;
    setStopping((await run(() => askAgent('quit', {}))).ok);
  };
  return (
    <Dialog title={t('quit.title')} onClose={onClose}>
      <p data-first tabIndex={-1}>
        {t('quit.text')}
      </p>
      <div role="status" className="synced-status">
        {unsent.length > 0 && (
          <>
            <p>{ofFolders('quit.staying')}</p>
            <FolderList folders={unsent} />
          </>
        )}
      </div>
      {error && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={onClose}>{t('quit.cancel')}</Button>
        <Button
          variant={unsent.length > 0 ? 'danger' : 'primary'}
          busy={busy || isStopping}
          onClick={quit}
        >
          {unsent.length > 0 ? ofFolders('quit.anyway') : t('quit.action')}
        </Button>
      </div>
    </Dialog>
  );
}
