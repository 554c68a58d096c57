/** Numbers for each minute. A day has one file, in which each minute has a fixed place, so a week is read without any parsing. */

import { closeSync, constants, mkdirSync, openSync, readSync, writeSync } from 'node:fs';
import { listFolder } from '../system/files';
import { DAY, MINUTE } from '../system/timing';
import { type Steps, VITALS } from '../../core/model/apps/traffic';

const MINUTES_A_DAY = DAY / MINUTE;
const FILE_NAME = /^([\d-]{10})\.minutes$/;

export class MinuteTable {
  /** `merge` combines two values of a column. A minute without values has zeros. */
  constructor(
    private readonly columns: number,
    private readonly merge: (a: number, b: number) => number,
  ) {}

  add(folder: string, time: number, values: readonly number[]): void {
    mkdirSync(folder, { recursive: true });
    const file = openSync(
      `${folder}/${new Date(time).toISOString().slice(0, 10)}.minutes`,
      constants.O_RDWR | constants.O_CREAT,
    );
    try {
      const row = new Float64Array(this.columns);
      const position = Math.floor((time % DAY) / MINUTE) * row.byteLength;
      readSync(file, row, { position });
      const merged = row.map((old, column) => this.merge(old, values[column] ?? 0));
      writeSync(file, merged, 0, merged.byteLength, position);
    } finally {
      closeSync(file);
    }
  }

  /** For each column, one value for each step. */
  async read(folder: string, { from, stepMinutes, count }: Steps): Promise<number[][]> {
    const columns = Array.from({ length: this.columns }, () => new Array<number>(count).fill(0));
    const rows = new Float64Array(MINUTES_A_DAY * this.columns);
    for (const name of await listFolder(folder)) {
      const day = FILE_NAME.exec(name)?.[1];
      if (day === undefined) continue;
      const offset = Date.parse(day) / MINUTE - Math.floor(from / MINUTE);
      const start = Math.max(0, -offset);
      const end = Math.min(MINUTES_A_DAY, count * stepMinutes - offset);
      if (start >= end) continue;
      readInto(rows.fill(0), `${folder}/${name}`);
      columns.forEach((steps, column) => {
        for (let minute = start; minute < end; minute++) {
          const step = Math.floor((offset + minute) / stepMinutes);
          const value = rows[minute * this.columns + column] ?? 0;
          if (value > 0) steps[step] = this.merge(steps[step] ?? 0, value);
        }
      });
    }
    return columns;
  }
}

function readInto(rows: Float64Array, name: string): void {
  const file = openSync(name, 'r');
  try {
    readSync(file, rows);
  } finally {
    closeSync(file);
  }
}

/** Its columns are the requests, the failed ones, and the sum of the response times. */
export const REQUEST_TABLE = new MinuteTable(3, (a, b) => a + b);
export const VITALS_TABLE = new MinuteTable(VITALS.length, Math.max);
