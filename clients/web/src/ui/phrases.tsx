import { Fragment } from 'react';
import './phrases.css';

/** A line such as "88 MB · 11 s left", which wraps between its parts rather than inside them. */
export function Phrases({ text }: { readonly text: string }) {
  return text.split(/(?<= ·) /).map((phrase, index) => (
    <Fragment key={phrase}>
      {index > 0 && ' '}
      <span className="phrase">{phrase}</span>
    </Fragment>
  ));
}
