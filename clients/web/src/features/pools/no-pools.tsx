import type { Id } from '@rockpool/client-core';
import { MonitorSmartphone } from 'lucide-react';
import { useView } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { CreatePoolForm } from './create-pool-form.tsx';
import './no-pools.css';

/** The first screen of a new account: explains pools and creates one. */
export function NoPools({ onOpen }: { readonly onOpen: (poolId: Id) => void }) {
  const { ownPool } = useView();
  return (
    <section className="no-pools">
      <h1>Make your first pool</h1>
      <p className="soft">
        A pool is a private group: its messages and files live on its members’ devices and go
        directly from one to the other. Create one and invite somebody, or open an invite link that
        you were given.
      </p>
      <CreatePoolForm onCreated={onOpen} />
      {ownPool !== undefined && (
        <Button
          look="quiet"
          icon={<MonitorSmartphone aria-hidden="true" />}
          onClick={() => onOpen(ownPool.id)}
        >
          Notes and files to yourself{ownPool.unread > 0 && ` (${ownPool.unread} new)`}
        </Button>
      )}
    </section>
  );
}
