// The message field that is shown before its conversation is available.

import { SendHorizontal } from 'lucide-react';
import { IconButton } from '../../ui/button.tsx';
import { useObservable } from '../../ui/observable.ts';
import { type EarlyText, earlyTexts } from './early-texts.ts';
import { AUTOCOMPLETE_OFF, isSendKey } from './message-field.ts';

export interface EarlyLabels {
  readonly field: string;
  readonly send: string;
  readonly sending: string;
}

export function EarlyField(props: Omit<EarlyText, 'text'> & { readonly labels: EarlyLabels }) {
  const { labels, ...place } = props;
  const { userId, target, draft } = place;
  const own = useObservable(earlyTexts).filter(
    (it) => it.userId === userId && it.target === target,
  );
  const typed = own.find(({ sendId }) => sendId === undefined);
  const startText = own.some((it) => it !== typed && it.draft) ? undefined : draft;
  const text = typed?.text ?? startText ?? '';
  const put = (changed: Pick<EarlyText, 'text' | 'sendId'>) => {
    const others = earlyTexts.get().filter((it) => it !== typed);
    const isBlank = changed.text === '' && startText === undefined;
    earlyTexts.set(isBlank ? others : [...others, { ...place, draft: startText, ...changed }]);
  };
  const send = () => text.trim() !== '' && put({ text, sendId: crypto.randomUUID() });
  const sent = own.filter((it) => it !== typed);
  return (
    <>
      {sent.length > 0 && (
        <ul className="outgoing">
          {sent.map((it) => (
            <li key={it.sendId} className="outgoing-item small">
              <div className="outgoing-words">
                <p className="outgoing-name" dir="auto">
                  {it.text}
                </p>
                <p className="soft">{labels.sending}</p>
              </div>
            </li>
          ))}
        </ul>
      )}
      <div className="composer-box">
        <div className="composer-row">
          <span className="icon-button" />
          <textarea
            aria-label={labels.field}
            autoComplete={AUTOCOMPLETE_OFF}
            dir="auto"
            rows={1}
            value={text}
            onChange={({ target }) => put({ text: target.value })}
            onKeyDown={(event) => {
              if (!isSendKey(event)) return;
              event.preventDefault();
              send();
            }}
          />
          {text !== '' && (
            <span className="composer-send">
              <IconButton
                label={labels.send}
                icon={<SendHorizontal />}
                onMouseDown={(event) => event.preventDefault()}
                onClick={send}
              />
            </span>
          )}
        </div>
      </div>
    </>
  );
}
