// The list of shared folders with their states, in the agent's window.

import type { FolderSummary } from '@rockpool/client-core/window';
import {
  CircleCheck,
  CirclePause,
  CloudOff,
  FolderPlus,
  type LucideIcon,
  RefreshCw,
  TriangleAlert,
} from 'lucide-react';
import { Button } from '../../ui/button.tsx';
import { Row, usePoolName } from './parts.tsx';
import { obstacleInWords, stateInWords } from './state-words.ts';
import { t } from './texts.ts';
import { facts } from './words.ts';

const STATE_ICONS: Partial<Record<FolderSummary['overall'], LucideIcon>> = {
  offered: FolderPlus,
  upToDate: CircleCheck,
  waiting: CircleCheck,
  working: RefreshCw,
  sending: RefreshCw,
  alone: CloudOff,
  unsent: CloudOff,
  unchecked: CloudOff,
  paused: CirclePause,
};

export function StateIcon({ folder: { overall } }: { readonly folder: FolderSummary }) {
  const Icon = STATE_ICONS[overall] ?? TriangleAlert;
  const tone = Icon === CircleCheck ? 'good' : Icon === TriangleAlert ? 'warn' : undefined;
  return <Icon aria-hidden="true" data-tone={tone} />;
}

interface ListProps {
  readonly namesPools?: true;
  /** Opens a folder's details. Without this callback, each row itself says why the folder has unsent changes. */
  readonly onOpen?: (id: string) => void;
}

export function FolderList({
  folders,
  ...props
}: ListProps & { readonly folders: readonly FolderSummary[] }) {
  return (
    <ul aria-label={t('title')}>
      {folders.map((folder) => (
        <FolderRow key={folder.id} folder={folder} {...props} />
      ))}
    </ul>
  );
}

function FolderRow({ folder, namesPools, onOpen }: ListProps & { readonly folder: FolderSummary }) {
  const { id, name, poolId, here } = folder;
  const pool = usePoolName(poolId);
  const conflicts = here?.conflicts ? t('conflictCount', { count: here.conflicts }) : undefined;
  const open = onOpen && (() => onOpen(id));
  return (
    <Row
      icon={<StateIcon folder={folder} />}
      name={name}
      facts={facts(
        namesPools && pool,
        stateInWords(folder),
        open ? conflicts : obstacleInWords(folder),
      )}
      onOpen={here && open}
    >
      {here === undefined && (
        <Button variant="primary" aria-label={t('joinNamed', { name })} onClick={open}>
          {t('join')}
        </Button>
      )}
    </Row>
  );
}
