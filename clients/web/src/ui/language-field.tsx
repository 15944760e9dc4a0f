import { translations } from 'virtual:translations';
import { useState } from 'react';
import { chooseLanguage, chosenLanguage } from '../platform/language/choice.ts';
import { ENGLISH } from '../platform/language/language.ts';
import { Failure } from './failure.tsx';
import { ownError } from './own-error.ts';
import { SelectField } from './select-field.tsx';
import { t } from './texts.ts';

/** Each language is offered by its own name, so that people find it on a page that they cannot read. */
export function LanguageField() {
  const [hasFailed, setFailed] = useState(false);
  const languages = [ENGLISH, ...Object.keys(translations)].sort().map((tag) => ({
    value: tag,
    lang: tag,
    text: new Intl.DisplayNames(tag, { type: 'language' }).of(tag) ?? tag,
  }));
  return (
    <>
      <SelectField
        label={t('language')}
        hint={t('languageReloads')}
        value={chosenLanguage()}
        options={[{ value: '', text: t('browserLanguage') }, ...languages]}
        onChoose={(tag) => (chooseLanguage(tag) ? location.reload() : setFailed(true))}
      />
      {hasFailed && <Failure error={ownError(t, 'languageNotStored')} />}
    </>
  );
}
