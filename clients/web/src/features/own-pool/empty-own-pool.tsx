import type { PoolView } from '@rockpool/client-core';
import { BookmarkPlus, Plus } from 'lucide-react';
import { useState } from 'react';
import { useView } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { DevicesDialog } from '../devices/devices-dialog.tsx';
import { PoolAvatar } from '../pools/pool-avatar.tsx';
import { awaitsOwnDevice } from './first-sync-words.ts';

/** Explains "My devices" while nothing is in it. */
export function EmptyOwnPool({ pool }: { readonly pool: PoolView }) {
  const { me } = useView();
  const [adding, setAdding] = useState(false);
  return (
    <section className="nobody-yet">
      <PoolAvatar pool={pool} isOwn />
      <h2>Notes, links and files to yourself</h2>
      <p className="soft">
        What you put here appears on all your devices, and nobody else sees it. To copy a message or
        file from a pool, press <BookmarkPlus role="img" aria-label="Send to My devices" /> beside
        it.
      </p>
      {awaitsOwnDevice(me) && (
        <p className="soft">What is on your other devices comes when one of them is online.</p>
      )}
      {me?.devices.length === 1 && (
        <Button look="primary" icon={<Plus aria-hidden="true" />} onClick={() => setAdding(true)}>
          Add your phone or computer
        </Button>
      )}
      {adding && <DevicesDialog first="adding" onClose={() => setAdding(false)} />}
    </section>
  );
}
