// Before a file or text is handed to somebody nearby, both people confirm here that their screens show the same number.

import { useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { Step } from '../../ui/step.tsx';
import { t } from './texts.ts';
import '../account/pairing.css';

export interface Question {
  readonly check: string;
  answer(isSame: boolean): void;
}

export function CheckNumber({ question }: { readonly question: Question }) {
  const [isAnswered, setIsAnswered] = useState(false);
  const answer = (isSame: boolean) => {
    setIsAnswered(true);
    question.answer(isSame);
  };
  return (
    <Step>
      <p>{t('compare')}</p>
      <p className="link-digits">{question.check}</p>
      <div className="link-answers">
        <Button busy={isAnswered} onClick={() => answer(false)}>
          {t('differs')}
        </Button>
        <Button variant="primary" busy={isAnswered} onClick={() => answer(true)}>
          {t('same')}
        </Button>
      </div>
      <p role="status" className="soft small">
        {isAnswered && t('waitingForOther')}
      </p>
    </Step>
  );
}
