// The banner in the agent's window that says where a file was last saved, and shows it in the file manager.

import type { Chosen } from '@rockpool/client-core/window';
import { FolderOpen, X } from 'lucide-react';
import { Banner } from '../../shell/banners/banner.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useObservable } from '../../ui/observable.ts';
import { useAction } from '../../ui/use-action.ts';
import { lastSaved, t, useAgent, withTranslatedError } from './agent-work.ts';

export function SavedBar() {
  const saved = useObservable(lastSaved);
  return (
    <div role="status">
      {saved && (
        <Banner topic="saved">
          <div className="device-note saved-note">
            <Saved saved={saved} />
            <IconButton
              label={t('dismiss')}
              icon={<X />}
              onClick={() => lastSaved.set(undefined)}
            />
          </div>
        </Banner>
      )}
    </div>
  );
}

export function Saved({ saved }: { readonly saved: Chosen }) {
  const askAgent = useAgent();
  const { error, run } = useAction();
  const show = async () => withTranslatedError(await askAgent('showInFolder', { id: saved.id }));
  return (
    <>
      <p className="window-path">{t('saved', { path: saved.path })}</p>
      <Button variant="quiet" icon={<FolderOpen aria-hidden="true" />} onClick={() => run(show)}>
        {t('showInFolder')}
      </Button>
      {error && <Failure error={error} />}
    </>
  );
}
