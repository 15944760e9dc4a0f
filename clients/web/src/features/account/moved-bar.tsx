import { rich } from '../../platform/language/rich.ts';
import { t } from '../../shell/bar-texts.ts';
import '../../shell/storage-warning.css';

/** Shown at a former address. Browsers keep the data of each address apart, so the page at the new one is a new device. */
export function MovedBar({ origin }: { readonly origin: string }) {
  return (
    <div className="device-note" role="status">
      <p>
        {rich(t, 'moved', {
          address: (
            <a href={origin} target="_blank" rel="noreferrer">
              {new URL(origin).host}
            </a>
          ),
        })}
      </p>
    </div>
  );
}
