import { useEffect } from 'react';
import { notifyingWorker } from '../../platform/adapters/notifications.ts';
import { SUBSCRIPTION_CHANGED } from '../../platform/service-worker/build.ts';
import { useServices, useView } from '../../platform/services.ts';
import { subscribe, unsubscribe } from './push-subscription.ts';
import { type PushState, setSetting } from './settings.ts';

const RETRY_FIRST_MS = 2_000;
const RETRY_MAX_MS = 10 * 60_000;

/** One change at a time, so that the last one counts. */
let changing: Promise<unknown> = Promise.resolve();

/** Subscribes at each new connection, because the servers may have another key by then. */
export function usePush(isOn: boolean): void {
  const { rockpool, runsEngine } = useServices();
  const { status, level } = useView().server;
  const levelIfOnline = status === 'online' ? level : undefined;
  useEffect(() => {
    if (!runsEngine || (isOn && levelIfOnline === undefined)) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isCurrent = true;
    const change = async (retryMs: number) => {
      if (!isCurrent) return;
      if (!isOn) return unsubscribe(rockpool, (await notifyingWorker())?.pushManager);
      const { pushManager } = await navigator.serviceWorker.ready;
      const state = await subscribe(rockpool, pushManager).catch((): PushState => 'failed');
      setSetting('push', state);
      if (state === 'failed')
        timer = setTimeout(() => changeInTurn(Math.min(4 * retryMs, RETRY_MAX_MS)), retryMs);
    };
    const changeInTurn = (retryMs: number) => {
      changing = changing.then(() => change(retryMs)).catch(() => {});
    };
    const onMessage = ({ data }: MessageEvent) => {
      if (data.type === SUBSCRIPTION_CHANGED) changeInTurn(RETRY_FIRST_MS);
    };
    navigator.serviceWorker?.addEventListener('message', onMessage);
    changeInTurn(RETRY_FIRST_MS);
    return () => {
      navigator.serviceWorker?.removeEventListener('message', onMessage);
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [rockpool, runsEngine, isOn, levelIfOnline]);
}
