// [APP-32] The page on which a person approves an app's request, opened by `/#app=…`. The request stays in the URL, so
// it survives signing in, unlocking and a reload.

import type { PoolView } from '@rockpool/client-core';
import { type AppRequest, appAnswerAddress, decodeAppRequest } from '@rockpool/protocol/app';
import { type ReactNode, useEffect, useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { DOUBLE_TAP_MS } from '../../ui/second-tap.ts';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { usePageInUse } from '../../ui/use-screen.ts';
import { WelcomeFrame } from '../../ui/welcome-frame.tsx';
import { checkOrigin } from './check-origin.ts';
import { t } from './texts.ts';
import './apps.css';

/** `signIn` is the sign-in screen, which is shown if a signed-out person chooses to sign in. */
export function Approval({ signIn }: { readonly signIn: ReactNode }) {
  const { stage } = useView();
  const [fragment] = useState(() => location.hash.slice(1));
  const [signsIn, setSignsIn] = useState(false);
  const request = decodeAppRequest(fragment);
  // The page refuses to run in a frame. Nodes forbid framing with an HTTP header, but a proxy may have dropped that
  // header.
  if (!request.ok || window.top !== window) {
    return (
      <WelcomeFrame title={t('brokenTitle')}>
        <p>{t('broken')}</p>
        <Button onClick={() => location.replace('/')}>{t('toRockpool')}</Button>
      </WelcomeFrame>
    );
  }
  if (stage !== 'signedIn' && signsIn) return signIn;
  return (
    <WelcomeFrame title={t('title')}>
      <p className="app-origin" dir="ltr">
        {request.value.origin}
      </p>
      {stage === 'signedIn' ? (
        <ApprovalForm fragment={fragment} request={request.value} />
      ) : (
        <>
          <p>{t('signInFirst')}</p>
          <Button variant="primary" onClick={() => setSignsIn(true)}>
            {t('signIn')}
          </Button>
          <RefuseButton request={request.value} />
        </>
      )}
    </WelcomeFrame>
  );
}

function ApprovalForm(props: { readonly fragment: string; readonly request: AppRequest }) {
  const { rockpool } = useServices();
  const { pools: all, me } = useView();
  const { busy, error, run } = useAction();
  const [chosenId, setChosenId] = useState<string>();
  const [isLeaving, setLeaving] = useState(false);
  const pools = all.filter(({ chat }) => chat === undefined);
  const only = pools.length === 1 && !me?.isReadingPools ? pools[0] : undefined;
  const pool = pools.find(({ id }) => id === chosenId) ?? only;
  const isArmed = useDoubleTapGuard(pool !== undefined);
  if (pools.length === 0) {
    return (
      <>
        <p role="status">{t(me?.isReadingPools ? 'reading' : 'noPools')}</p>
        <RefuseButton request={props.request} />
      </>
    );
  }
  const person = pool?.members.find((it) => it.isMe && !it.isNameUnknown) ?? me;
  const approve = async ({ id }: PoolView) => {
    const approved = await run(async () => {
      const error = await checkOrigin(props.request.origin);
      return error ? { ok: false, error } : await rockpool.approveApp(id, props.fragment);
    });
    if (!approved.ok) return;
    setLeaving(true);
    location.replace(approved.value.address);
  };
  return (
    <>
      <SelectField
        label={t('pool')}
        value={pool?.id ?? ''}
        options={[
          ...(pool ? [] : [{ value: '', text: t('choose') }]),
          ...pools.map((it) => ({ value: it.id, text: poolName(it) })),
        ]}
        onChoose={setChosenId}
      />
      <ul className="app-rights">
        <li>{t('meets', { name: person?.name ?? '' })}</li>
        <li>{t('sees')}</li>
        <li>{t('relay')}</li>
        <li>{t('never')}</li>
      </ul>
      <p className="soft small">{t('lasts')}</p>
      {error !== undefined && <Failure error={error} />}
      <Button
        variant="primary"
        busy={busy || isLeaving || undefined}
        aria-disabled={!isArmed || pool === undefined}
        onClick={() => isArmed && pool && approve(pool)}
      >
        {t('approve')}
      </Button>
      <RefuseButton request={props.request} busy={busy || isLeaving} />
    </>
  );
}

function RefuseButton({
  request,
  busy,
}: {
  readonly request: AppRequest;
  readonly busy?: boolean;
}) {
  return (
    <Button busy={busy} onClick={() => location.replace(appAnswerAddress(request, 'refused'))}>
      {t('refuse')}
    </Button>
  );
}

/**
 * Returns true once the page has been in front for longer than a double tap. The requesting app controls when this page
 * appears, and could make the second tap of a double tap approve the request.
 */
function useDoubleTapGuard(isShown: boolean): boolean {
  const isSeen = usePageInUse() && isShown;
  const [hasWaited, setWaited] = useState(false);
  useEffect(() => {
    if (!isSeen) return;
    const timer = setTimeout(setWaited, 2 * DOUBLE_TAP_MS, true);
    return () => {
      clearTimeout(timer);
      setWaited(false);
    };
  }, [isSeen]);
  return isSeen && hasWaited;
}
