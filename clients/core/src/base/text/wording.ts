// Builds the texts that people read. Each layer or feature declares its own texts in a table in its texts.ts. A text
// leaves the engine in English, together with its id and values, by which a user interface translates it
// (docs/internals/translating.md).

export type TextValues = Readonly<Record<string, string | number>>;

/** A wording lists, in order, the declared texts of which a text consists. In English they are joined by a space. */
export type Wording = readonly { readonly id: string; readonly values?: TextValues }[];

export interface Text {
  readonly english: string;
  readonly wording: Wording;
}

/** Marks an object that has English texts in the given fields. */
export interface Worded<Field extends string> {
  /** Gives the ids and values of the texts, by field. A field's wording is omitted where its id is `CODE.field`. */
  readonly wording?: { readonly [Name in Field]?: Wording };
}

/** Extracts the names of the placeholders in braces. */
type ValueNames<English> = English extends `${string}{${infer Name}}${infer Rest}`
  ? Name | ValueNames<Rest>
  : never;
type ValuesFor<English> = [ValueNames<English>] extends [never]
  ? []
  : [values: Record<ValueNames<English>, string | number>];

/**
 * Returns the function that builds a text from the table. Each texts.ts exports that function as `say`. No two tables
 * may have the same id.
 */
export function textsOf<const Table extends Readonly<Record<string, string>>>(table: Table) {
  const say = <Id extends keyof Table & string>(id: Id, ...rest: ValuesFor<Table[Id]>): Text => {
    const [values]: readonly TextValues[] = rest;
    const english = String(table[id]).replace(/\{(\w+)\}/g, (_, name) => String(values?.[name]));
    return { english, wording: [{ id, ...(values && { values }) }] };
  };
  return Object.assign(say, { table });
}

export function joined(...texts: readonly Text[]): Text {
  return {
    english: texts.map(({ english }) => english).join(' '),
    wording: texts.flatMap(({ wording }) => wording),
  };
}

/**
 * Turns texts into fields of a view or an error: each text in English, and one `wording` for all. Undefined texts are
 * left out.
 */
export function worded<Texts extends Readonly<Record<string, Text | undefined>>>(texts: Texts) {
  const given = Object.entries(texts).flatMap(([field, text]) => (text ? [{ field, text }] : []));
  const each = (part: keyof Text) =>
    Object.fromEntries(given.map(({ field, text }) => [field, text[part]]));
  return { ...each('english'), ...(given.length > 0 && { wording: each('wording') }) } as {
    readonly [Field in keyof Texts as undefined extends Texts[Field] ? never : Field]: string;
  } & { readonly [Field in keyof Texts]?: string } & Worded<keyof Texts & string>;
}

/** Describes an error, a notice, a finding or another part of a view that has a text in the given field. */
export type WithText<Field extends string> = {
  readonly [Name in Field]?: string | undefined;
} & Worded<NoInfer<Field>> & { readonly code?: string };

/** Reverses `worded` for one field. The wording is empty if the text has no id. */
export function textIn<Field extends string>(holder: WithText<NoInfer<Field>>, field: Field): Text {
  const byCode = holder.code === undefined ? [] : [{ id: `${holder.code}.${field}` }];
  return { english: holder[field] ?? '', wording: holder.wording?.[field] ?? byCode };
}

/** Returns a copy of plain data without any `wording`, for output whose fields are fixed. */
export function withoutWording<Value extends object>(value: Value): Value {
  return JSON.parse(JSON.stringify(value, (key, each) => (key === 'wording' ? undefined : each)));
}
