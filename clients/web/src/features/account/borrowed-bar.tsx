import { useState } from 'react';
import { t } from '../../shell/bar-texts.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { timeInWords } from '../../ui/words.ts';
import { SignOut } from './sign-out.tsx';
import '../../shell/storage-warning.css';

/** Shown as long as somebody is signed in on a borrowed computer. */
export function BorrowedBar({ untilMs }: { readonly untilMs: number }) {
  const [isAsking, setIsAsking] = useState(false);
  return (
    <div className="device-note" role="status">
      <p>{t('borrowed', { time: timeInWords(untilMs) })}</p>
      <Button look="quiet" onClick={() => setIsAsking(true)}>
        {t('signOut')}
      </Button>
      {isAsking && (
        <Dialog title={t('signOutTitle')} onClose={() => setIsAsking(false)}>
          <SignOut onCancel={() => setIsAsking(false)} />
        </Dialog>
      )}
    </div>
  );
}
