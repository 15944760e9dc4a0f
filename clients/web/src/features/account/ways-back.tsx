import type { Me } from '@rockpool/client-core';
import { ScrollText } from 'lucide-react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { type ActionState, useAction } from '../../ui/use-action.ts';
import { dateInWords } from '../../ui/words.ts';
import { Passkeys } from './passkeys.tsx';
import { t } from './texts.ts';

/** With what the person comes back into the account when all devices are lost. */
export function WaysBack(props: { readonly me: Me; readonly onCreatePaperKey: () => void }) {
  const { me } = props;
  const ways = me.passkeys.length + (me.paperKeyMs === undefined ? 0 : 1);

  const { busy, error, run } = useAction();
  return (
    <>
      {me.passkeysMayBeLost ? (
        <Caution>{t('ways.paperOnly')}</Caution>
      ) : ways === 1 ? (
        <Caution>{t('ways.one')}</Caution>
      ) : (
        <p>{t('ways.several', { count: ways })}</p>
      )}
      <Passkeys me={me} busy={busy} run={run} />
      {error !== undefined && <Failure error={error} />}
      <PaperKey madeMs={me.paperKeyMs} busy={busy} run={run} onCreate={props.onCreatePaperKey} />
    </>
  );
}

function PaperKey(
  props: Pick<ActionState, 'busy' | 'run'> & {
    readonly madeMs: number | undefined;
    readonly onCreate: () => void;
  },
) {
  const { madeMs, busy, run, onCreate } = props;
  const { rockpool } = useServices();
  return (
    <section className="passkeys" aria-labelledby="paper-key-title">
      <h3 id="paper-key-title">{madeMs === undefined ? t('paper.none') : t('paper.title')}</h3>
      {madeMs === undefined ? (
        <p className="soft small">{t('paper.purpose')}</p>
      ) : (
        <div className="own-device">
          <ScrollText aria-hidden="true" />
          <p>{t('paper.made', { date: dateInWords(madeMs, 'dayAndYear') })}</p>
          <Button
            look="quiet"
            busy={busy}
            aria-label={t('paper.remove')}
            onClick={() => run(() => rockpool.removePaperKey())}
          >
            {t('remove')}
          </Button>
        </div>
      )}
      <Button onClick={onCreate}>
        {madeMs === undefined ? t('paper.create') : t('paper.replace')}
      </Button>
    </section>
  );
}
