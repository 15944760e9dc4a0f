import { rich } from '../../platform/language/rich.ts';
import { t } from '../../shell/bar-texts.ts';
import '../../shell/storage-warning.css';

/** Shown while the operator does not let this account in. */
export function SuspendedBar({ accountId }: { readonly accountId: string }) {
  return (
    <div className="device-note" role="status">
      <p>{rich(t, 'suspended', { accountId })}</p>
    </div>
  );
}
