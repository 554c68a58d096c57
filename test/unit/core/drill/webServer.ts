import { Duplex } from 'node:stream';

/** A connection to a web server that answers each request with this status. */
export const answer = (status: number): Duplex =>
  new Duplex({
    read: () => undefined,
    write(_request, _encoding, done) {
      this.push(`HTTP/1.1 ${status} Text\r\n\r\n`);
      done();
    },
  });
