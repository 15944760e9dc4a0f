import type { PoolView } from '@rockpool/client-core';
import { TextField } from '../../ui/field.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { authorOptions, type SearchForm } from './search-form.ts';
import { t } from './texts.ts';

export function SearchFilters(props: {
  /** Those that are searched. */
  readonly pools: readonly PoolView[];
  readonly form: SearchForm;
  readonly onChange: (changes: Partial<SearchForm>) => void;
}) {
  const { form, onChange } = props;
  const people = authorOptions(props.pools.flatMap((pool) => pool.members));
  return (
    <div className="search-filters">
      <SelectField
        label={t('person')}
        value={form.userId}
        options={[{ value: '', text: t('anybody') }, ...people]}
        onChoose={(userId) => onChange({ userId })}
      />
      <SelectField
        label={t('kind')}
        value={form.kind}
        options={[
          { value: '', text: t('anyKind') },
          { value: 'file', text: t('onlyFiles') },
          { value: 'text', text: t('onlyTexts') },
        ]}
        onChoose={(kind) => onChange({ kind })}
      />
      <TextField
        label={t('firstDay')}
        type="date"
        value={form.firstDay}
        onChange={({ target }) => onChange({ firstDay: target.value })}
      />
      <TextField
        label={t('lastDay')}
        type="date"
        value={form.lastDay}
        onChange={({ target }) => onChange({ lastDay: target.value })}
      />
    </div>
  );
}
