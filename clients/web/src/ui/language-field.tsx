// Renders the field in which the person chooses the language.

import { languageNames } from 'virtual:translations';
import { useState } from 'react';
import { chooseLanguage, chosenLanguage } from '../platform/language/choice.ts';
import { Failure } from './failure.tsx';
import { pageError } from './own-error.ts';
import { SelectField } from './select-field.tsx';
import { t } from './texts.ts';
import { TranslationNotice } from './translation-notice.tsx';

/** Each language is offered by its own name, so that people find it on a page that they cannot read. */
export function LanguageField() {
  const [hasFailed, setFailed] = useState(false);
  const languages = languageNames.map(([tag, text]) => ({ value: tag, lang: tag, text }));
  return (
    <>
      <SelectField
        label={t('language')}
        hint={t('languageReloads')}
        value={chosenLanguage()}
        options={[{ value: '', text: t('browserLanguage') }, ...languages]}
        onChoose={(tag) => (chooseLanguage(tag) ? location.reload() : setFailed(true))}
      />
      <TranslationNotice />
      {hasFailed && <Failure error={pageError(t, 'languageNotStored')} />}
    </>
  );
}
