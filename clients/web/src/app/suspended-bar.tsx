import { rich } from '../language/rich.ts';
import { t } from './bar-texts.ts';
import './storage-warning.css';

/** Shown while the operator does not let this account in. */
export function SuspendedBar({ accountId }: { readonly accountId: string }) {
  return (
    <div className="device-note" role="status">
      <p>{rich(t, 'suspended', { accountId })}</p>
    </div>
  );
}
