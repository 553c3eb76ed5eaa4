/** Packages whose builders describe data. Building a description sends no command, and makes no key or token. */
const SCHEMA_PACKAGE = /^(?:zod|joi|@hapi\/joi|yup|valibot|@sinclair\/typebox|drizzle-orm\/\w+-core)(?:\/|$)/;

export const isSchemaPackage = (specifier: string): boolean => SCHEMA_PACKAGE.test(specifier);

/** Their functions that apply a description to a value, and return that value. */
export const appliesSchema = (name: string): boolean =>
  /^(?:(?:safe)?parse|validate|attempt|cast|decode|encode)/i.test(name);
