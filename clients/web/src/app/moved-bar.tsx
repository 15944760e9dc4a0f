import './storage-warning.css';

/** Shown at a former address. Browsers keep the data of each address apart, so the page at the new one is a new device. */
export function MovedBar({ origin }: { readonly origin: string }) {
  return (
    <div className="device-note" role="status">
      <p>
        This Rockpool has a new address:{' '}
        <a href={origin} target="_blank" rel="noreferrer">
          {new URL(origin).host}
        </a>
        . Sign in there with your passkey, and keep this page open until your messages have arrived.
      </p>
    </div>
  );
}
