import type { PoolView, SearchResult } from '@rockpool/client-core';
import { TextField } from '../../ui/field.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { authorOptions, knownAuthors, type SearchForm } from './search-form.ts';
import { t } from './texts.ts';

export function SearchFilters(props: {
  /** Those that are searched. */
  readonly pools: readonly PoolView[];
  readonly result: SearchResult | undefined;
  readonly form: SearchForm;
  readonly onChange: (changes: Partial<SearchForm>) => void;
}) {
  const { form, onChange } = props;
  const ofHits = props.result?.hits.map(({ entry }) => entry.author) ?? [];
  const chosen = form.chosen?.userId === form.userId ? [form.chosen] : [];
  const people = knownAuthors(props.pools, [...chosen, ...ofHits]);
  return (
    <div className="search-filters">
      <SelectField
        label={t('person')}
        value={form.userId}
        options={[{ value: '', text: t('anybody') }, ...authorOptions(people)]}
        onChoose={(userId) =>
          onChange({ userId, chosen: people.find((it) => it.userId === userId) })
        }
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
