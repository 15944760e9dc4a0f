import type { Id, PoolView } from '@rockpool/client-core';
import { X } from 'lucide-react';
import { useState } from 'react';
import { useView } from '../../platform/services.ts';
import { IconButton } from '../../ui/button.tsx';
import { DEVICE_KINDS } from '../../ui/device-words.ts';
import { shownName } from '../../ui/distinct-name.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { listInWords } from '../../ui/words.ts';
import type { PoolNote } from './ranked-notes.ts';
import { t } from './texts.ts';
import './unheard-note.css';

/** With more devices, their names are folded. */
const NAMED_MAX = 2;

/** The pools in which the person has closed the note. It stays closed as long as this page is open. */
const closedIn = new Set<Id>();

/** Says which devices may have messages that this one could not get. */
export function useUnheardNote(pool: PoolView): PoolNote | undefined {
  const { server } = useView();
  const [isClosed, setClosed] = useState(closedIn.has(pool.id));
  const unheard = new Set(pool.unheard);
  const names = pool.members.flatMap((member) =>
    member.devices
      .filter(({ deviceId }) => unheard.has(deviceId))
      .map((it) => it.name ?? DEVICE_KINDS[it.kind].name)
      .map((device) =>
        member.isMe
          ? t('unheard.mine', { device })
          : t('unheard.of', { name: shownName(member), device }),
      ),
  );
  const isConnecting =
    server.status === 'connecting' ||
    pool.members.some(({ devices }) => devices.some(({ path }) => path === 'connecting'));
  const isSettled = useSettled(names.length > 0 && !isConnecting, false);
  // Later connections must not make the note come and go.
  const [wasSettled, setWasSettled] = useState(false);
  if (isSettled && !wasSettled) setWasSettled(true);
  if (names.length === 0 && wasSettled && !isSettled) setWasSettled(false);
  if (isClosed || !wasSettled || names.length === 0) return undefined;
  const values = { count: names.length, names: listInWords(names) };
  const content = (
    <div className="unheard soft small">
      {names.length <= NAMED_MAX ? (
        <p>{t('unheard.named', values)}</p>
      ) : (
        <details>
          <summary>{t('unheard.many', values)}</summary>
          <p>{values.names}</p>
        </details>
      )}
      <IconButton
        label={t('unheard.close')}
        icon={<X />}
        onClick={() => {
          closedIn.add(pool.id);
          setClosed(true);
        }}
      />
    </div>
  );
  return { topic: 'unheard', content };
}
