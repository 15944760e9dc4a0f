import { Button } from '../../ui/button.tsx';
import { TimeLeft } from '../../ui/time-left.tsx';
import { t } from './texts.ts';

/** The remaining time, and a button to cancel. */
export function PairingFooter(props: { readonly expiryMs: number; readonly onCancel: () => void }) {
  return (
    <div className="link-foot">
      <TimeLeft expiryMs={props.expiryMs} />
      <Button look="quiet" onClick={props.onCancel}>
        {t('cancel')}
      </Button>
    </div>
  );
}
