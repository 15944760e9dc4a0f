// The dialog of one shared folder in the agent's window. It offers to join the folder or, once this computer has
// joined, shows the overview and the screens that open from it.

import { useEffect, useState } from 'react';
import { usePlace } from '../../platform/place/use-place.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Step } from '../../ui/step.tsx';
import { useSettled } from '../../ui/use-settled.ts';
import { useAgent } from '../window/agent-work.ts';
import { Conflicts, Problems } from './conflicts-and-problems.tsx';
import { linkInDialog } from './file-link.ts';
import { Rewind, Versions } from './going-back.tsx';
import { Overview } from './overview.tsx';
import { Lead } from './parts.tsx';
import { Confirm } from './questions.tsx';
import { OVERVIEW, type Screen, type ScreenProps } from './screen.ts';
import { Join } from './share-and-join.tsx';
import { Ignoring } from './space.tsx';
import { type Browsing, FIRST_TAB } from './tabs.tsx';
import { t } from './texts.ts';
import { useFolders } from './use-agent.tsx';

/** A folder with at least this many files opens on the Files tab, because the Changes tab would be slow to load. */
const LARGE_FOLDER_FILES = 20_000;

export function FolderDialog({
  id,
  onClose,
}: {
  readonly id: string;
  readonly onClose: () => void;
}) {
  const summary = useFolders()?.find((it) => it.id === id);
  const [screen, show] = useState(OVERVIEW);
  // The tab and directory are kept in this component, so that the person returns from another screen to where they
  // were.
  const [browsing, browse] = useState<Browsing>(
    (summary?.here?.files ?? 0) < LARGE_FOLDER_FILES ? FIRST_TAB : { ...FIRST_TAB, tab: 'files' },
  );
  // A missing folder counts as gone only after a delay, because a folder that was shared a moment ago is not listed
  // yet.
  const isGone = useSettled(summary === undefined, false);
  const folder = summary?.here && { ...summary, here: summary.here };
  const [ask, link, isJoined] = [useAgent(), linkInDialog(usePlace().dialog), folder !== undefined];
  useEffect(() => {
    if (link === undefined || !isJoined) return;
    void ask('folderFiles', { folder: id, count: 1, link }).then((found) => {
      const [file] = found.ok ? found.value.rows : [];
      if (file) show({ name: 'versions', path: file.path });
    });
  }, [ask, id, link, isJoined]);
  const isInner = folder !== undefined && screen.name !== 'overview';
  return (
    <Dialog
      title={isInner ? t(`screen.${screen.name}`) : (summary?.name ?? t('title'))}
      back={isInner ? { label: t('back'), go: () => show(OVERVIEW) } : undefined}
      onClose={onClose}
    >
      <Step key={folder ? screen.name : summary?.state}>
        {summary === undefined && <Lead>{t(isGone ? 'gone' : 'loading')}</Lead>}
        {summary !== undefined && folder === undefined && <Join folder={summary} />}
        {folder && !isInner && <Overview {...{ folder, show, browsing, browse }} />}
        {isInner && <DetailScreen {...{ folder, show, screen }} />}
      </Step>
    </Dialog>
  );
}

function DetailScreen({ screen, ...props }: ScreenProps & { readonly screen: Screen }) {
  if (screen.name === 'versions') return <Versions {...props} path={screen.path} />;
  if (screen.name === 'rewind') return <Rewind {...props} timeMs={screen.timeMs} />;
  if (screen.name === 'conflicts') return <Conflicts {...props} />;
  if (screen.name === 'ignoring') return <Ignoring {...props} />;
  if (screen.name === 'problems') return <Problems {...props} />;
  return screen.name !== 'overview' && <Confirm {...props} what={screen.name} />;
}
