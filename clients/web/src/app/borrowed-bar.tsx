import { useState } from 'react';
import { SignOut } from '../features/devices/sign-out.tsx';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { timeInWords } from '../ui/words.ts';
import './storage-warning.css';

/** Shown as long as somebody is signed in on a borrowed computer. */
export function BorrowedBar({ untilMs }: { readonly untilMs: number }) {
  const [isAsking, setIsAsking] = useState(false);
  return (
    <div className="device-note" role="status">
      <p>
        Borrowed computer: you are signed out at {timeInWords(untilMs)}, or when you close or reload
        this tab. “My devices” is not shown here.
      </p>
      <Button look="quiet" onClick={() => setIsAsking(true)}>
        Sign out
      </Button>
      {isAsking && (
        <Dialog title="Sign out on this device?" onClose={() => setIsAsking(false)}>
          <SignOut onCancel={() => setIsAsking(false)} />
        </Dialog>
      )}
    </div>
  );
}
