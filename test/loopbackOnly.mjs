/** Loaded before tests: a connection to another computer fails, so that no default setting makes a test use the real Internet. */
import net from 'node:net';

const connect = net.Socket.prototype.connect;
/** The droplets of test/cluster. Its rig is a network namespace without a route outside. */
const isInRig = (host) => process.env.DEIS_TEST_CLUSTER !== undefined && /^203\.0\.113\.\d+$/.test(host);

net.Socket.prototype.connect = function (...given) {
  const [first] = Array.isArray(given[0]) ? given[0] : given;
  const host = typeof first === 'object' && first !== null ? first.host : given[1];
  if (
    typeof host !== 'string' ||
    isInRig(host) ||
    /^(localhost|127\.[\d.]+|::1|\[::1\]|::ffff:127\.[\d.]+)$/.test(host)
  ) {
    return connect.apply(this, given);
  }
  process.nextTick(() => this.destroy(new Error(`A test must not connect to ${host}.`)));
  return this;
};
