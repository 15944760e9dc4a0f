import type { Id } from '@rockpool/client-core';
import { MonitorSmartphone } from 'lucide-react';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { FirstIntroduction } from '../help/introduction.tsx';
import { CreatePoolForm } from './create-pool-form.tsx';
import { t } from './texts.ts';
import './no-pools.css';

/** The first screen of a new account: explains pools and creates one. */
export function NoPools({ onOpen }: { readonly onOpen: (poolId: Id) => void }) {
  const { ownPool } = useView();
  return (
    <section className="no-pools">
      <FirstIntroduction />
      <h1>{t('first.title')}</h1>
      <p className="soft">{t('first.text')}</p>
      <CreatePoolForm onCreated={onOpen} />
      {ownPool !== undefined && (
        <Button
          look="quiet"
          icon={<MonitorSmartphone aria-hidden="true" />}
          onClick={() => onOpen(ownPool.id)}
        >
          {ownPool.unread > 0 ? t('notesUnread', { count: ownPool.unread }) : t('notes')}
        </Button>
      )}
    </section>
  );
}
