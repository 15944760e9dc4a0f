// Loads a screen's code when the screen is first shown. `React.lazy` is not used, because it caches a failure
// permanently and shows its fallback for at least 300 ms.

import { type FunctionComponent, useEffect, useState, useSyncExternalStore } from 'react';
import { LoadedOnUse, loadedSoon } from '../platform/loaded-on-use.ts';
import { Button } from './button.tsx';
import { Dialog } from './dialog.tsx';
import { Failure } from './failure.tsx';
import { pageError } from './own-error.ts';
import { t } from './texts.ts';

const NOT_LOADED = pageError(t, 'notLoaded');

/** The loading state that is passed to a placeholder component. */
export interface Loading {
  readonly hasFailed: boolean;
  readonly retry: () => void;
}

/** Shows `Placeholder` until the component has loaded. A failed load is retried on request, and when the network returns. */
export function onUse<Props extends object>(
  part: LoadedOnUse<FunctionComponent<Props>>,
  Placeholder: FunctionComponent<NoInfer<Props> & Loading>,
): FunctionComponent<Props> {
  return function OnUse(props) {
    const [hasFailed, setFailed] = useState(false);
    const Part = useSyncExternalStore(part.subscribe, () => part.loaded);
    const isLoaded = Part !== undefined;
    useEffect(() => {
      if (isLoaded) return;
      if (!hasFailed) return void part.load().catch(() => setFailed(true));
      const retry = () => setFailed(false);
      addEventListener('online', retry);
      return () => removeEventListener('online', retry);
    }, [isLoaded, hasFailed]);
    if (Part !== undefined) return <Part {...props} />;
    return <Placeholder {...props} hasFailed={hasFailed} retry={() => setFailed(false)} />;
  };
}

/**
 * Loads a dialog when it is opened, or shortly after the page starts, so that the dialog can also be opened while the
 * servers are unreachable.
 */
export function dialogOnUse<Props extends { readonly onClose: () => void }>(
  load: () => Promise<FunctionComponent<Props>>,
): FunctionComponent<Props> {
  return onUse(loadedSoon(load), DialogPlaceholder);
}

/**
 * Loads a dialog's content only when it is shown. Use this for content that is too large to load for people who never
 * open the dialog.
 */
export function contentOnUse<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
): FunctionComponent<Props> {
  return onUse(new LoadedOnUse(load), ContentPlaceholder);
}

function DialogPlaceholder({ onClose, ...loading }: Loading & { readonly onClose: () => void }) {
  // The failure stays visible during a retry, so that its button keeps the focus.
  const [hasFailedOnce, setFailedOnce] = useState(false);
  if (loading.hasFailed && !hasFailedOnce) setFailedOnce(true);
  return (
    hasFailedOnce && (
      <Dialog title={t('notLoaded.title')} onClose={onClose}>
        <NotLoaded {...loading} />
      </Dialog>
    )
  );
}

function ContentPlaceholder(loading: Loading) {
  return loading.hasFailed ? <NotLoaded {...loading} /> : <p>{t('loading')}</p>;
}

function NotLoaded({ hasFailed, retry }: Loading) {
  return (
    <>
      {hasFailed && <Failure error={NOT_LOADED} />}
      <div className="dialog-actions">
        <Button variant="primary" busy={!hasFailed} onClick={retry}>
          {t('tryAgain')}
        </Button>
      </div>
    </>
  );
}
