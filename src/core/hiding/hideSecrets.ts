/** Hides secrets in output that may be data, such as an export. Only whole secrets are hidden, so all else arrives as it was printed. */
import { HIDDEN, hiderOf, type Hide, withJsonForm } from './mask';
import { clean, type EnvVariable } from './hideValues';
import { passwordsInUrl } from './passwordsInUrl';
import { showsSecret } from './showsSecret';

/** A shorter secret is hidden only as a word of its own, because it may be a part of a longer number or word. */
const LONG = 10;
/** A shorter secret or a switch would match all over the output, so it is hidden only after its name. */
const ORDINARY = /^(?:.{0,3}|true|false)$/s;

function formsOf([, value]: EnvVariable): string[] {
  // Output is searched line by line, so a key is hidden by its lines.
  const lines = value.includes('\n') ? value.split(/\r?\n/).filter(({ length }) => length >= LONG) : [];
  return [value, ...passwordsInUrl(value), ...lines].filter((form) => !ORDINARY.test(form)).flatMap(withJsonForm);
}

function hideForm(text: string, form: string): string {
  return text.replaceAll(form, (_, at: number) => {
    const before = text.charAt(at - 1);
    // It is the host of a mail address, even if a name such as AUTH_DOMAIN makes it look like a secret.
    const isHost = before === '@';
    const isPart = form.length < LONG && /[a-z\d]/i.test(before + text.charAt(at + form.length));
    return isHost || isPart ? form : form.replaceAll(/.+/g, HIDDEN);
  });
}

/** The result keeps the number of lines. */
export function secretHider(values: readonly EnvVariable[]): Hide {
  const secrets = values.filter((each) => each[1] !== '' && showsSecret(each));
  const hideForms = hiderOf(secrets.flatMap(formsOf), hideForm);
  const entries = secrets.filter(([, value]) => ORDINARY.test(value));
  return (text) =>
    entries.reduce(
      (rest, [name, value]) => rest.replaceAll(`${name}=${value}`, `${name}=${HIDDEN}`),
      hideForms(clean(text)),
    );
}
