/**
 * Keeps constraints and triggers away from rows that a database has already accepted. A CHECK may depend on the time, or on a table that is
 * loaded later. If the schema and the data were dumped separately, foreign keys and triggers also exist before the rows.
 */
import { call } from './helper';
import { starting } from './names';

const BEGINNING = starting('BEGIN\\b', 'START TRANSACTION');
const ENDING = starting('(?:COMMIT|END|ROLLBACK|ABORT)\\b(?!.*\\s(?:TO|AND CHAIN)\\b)');
const REPLICATION_ROLE = starting(
  '(?:RE)?SET (?:SESSION |LOCAL )?"?session_replication_role\\b',
  String.raw`SELECT (?:pg_catalog\.)?set_config\('session_replication_role'`,
);
/** What --disable-triggers writes. It needs a superuser. */
const SWITCHING_TRIGGERS = starting('ALTER TABLE .*\\s(?:DIS|EN)ABLE TRIGGER ALL;$');

export class RowGuards {
  /** In handwritten SQL, triggers must fire, and later statements may rely on the constraints. */
  isInDump = false;
  isInTransaction = false;
  isReplica = false;
  private isSilent = false;
  private isAside = false;
  private hasLoaded = false;
  private hasNewDefinitions = false;

  /** Whether the statement is one that this class replaces. */
  takes(text: string): boolean {
    if (BEGINNING.test(text) || ENDING.test(text)) this.isInTransaction = BEGINNING.test(text);
    if (/^RESET\s+ALL\b/i.test(text)) [this.isReplica, this.isSilent] = [false, false];
    if (!REPLICATION_ROLE.test(text)) return this.isInDump && SWITCHING_TRIGGERS.test(text);
    this.isReplica = /\breplica\b/i.test(text);
    return true;
  }

  /** The SQL that must precede a COPY or INSERT. */
  beforeRows(): string {
    const isCopy = this.isInDump || this.isReplica;
    const isFirst = !this.hasLoaded;
    this.hasLoaded = true;
    if (!isCopy && !isFirst) return this.isSilent ? this.beforeOther() : '';
    const isDue = this.hasNewDefinitions || (isCopy && !this.isSilent);
    [this.isAside, this.hasNewDefinitions] = [true, false];
    return (isDue ? call('set_aside', isCopy ? "'{c,f}'" : "'{c}'", !this.isInTransaction) : '') + this.silence(isCopy);
  }

  /** The SQL that must precede a statement that is neither rows nor a setting. */
  beforeOther(isDefinition = false): string {
    this.hasNewDefinitions ||= isDefinition;
    const isCopy = this.isInDump || this.isReplica;
    const isDue = this.isAside && !isCopy;
    if (isDue) this.isAside = false;
    return (
      this.silence(isCopy && (this.isSilent || this.isReplica)) + (isDue ? call('put_back', !this.isInTransaction) : '')
    );
  }

  private silence(isSilent: boolean): string {
    if (isSilent === this.isSilent) return '';
    this.isSilent = isSilent;
    return call('silence_triggers', isSilent);
  }
}
