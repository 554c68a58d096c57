/** Turns the schema that validates a deis.jsonc into the JSON Schema with which the editor completes, explains and checks that file. */
import { toJsonSchema } from '@valibot/to-json-schema';
import * as esbuild from 'esbuild';
import { ROOT } from '../shared/root.mjs';

export async function fileSchemaText() {
  const { outputFiles } = await esbuild.build({
    entryPoints: ['src/core/deploy/file/schema.ts'],
    absWorkingDir: ROOT,
    bundle: true,
    platform: 'node',
    format: 'esm',
    write: false,
  });
  const { FileSchema } = await import(
    `data:text/javascript;base64,${Buffer.from(outputFiles[0].contents).toString('base64')}`
  );
  const schema = toJsonSchema(FileSchema, {
    // A check is a function, which only a deploy can run.
    ignoreActions: ['check'],
    // VS Code shows this in place of the regular expression.
    overrideAction: ({ valibotAction: { type, message }, jsonSchema }) =>
      type === 'regex' && typeof message === 'string' ? { ...jsonSchema, patternErrorMessage: message } : undefined,
  });
  return `${JSON.stringify({ ...schema, allowComments: true, allowTrailingCommas: true }, null, 2)}\n`;
}
