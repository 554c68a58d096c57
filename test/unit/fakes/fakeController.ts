import type { ControllerApi } from '../../../src/platforms/deis/clients/controllerApi';
import { ClusterError } from '../../../src/core/model/errors';
import { noController } from './noController';

interface FakeUser {
  readonly username: string;
  readonly password: string;
  readonly email: string;
  readonly isAdmin: boolean;
}

const refused = (why: string): ClusterError => new ClusterError(why, { code: 'controllerRefused' });
const rejected = (): ClusterError => new ClusterError('The login was rejected.', { code: 'loginRejected' });

/** The users of a platform. The registration mode is read from etcd. */
export class FakeController {
  users: FakeUser[] = [];
  /** Every call that changes users. */
  readonly calls: string[] = [];
  /** The next registration takes effect, but its reply is lost. */
  losesReply = false;
  /** Answers that are still "not running". */
  unavailable = 0;

  /** So many questions are still answered by this mode. */
  lag = { mode: '', answers: 0 };

  constructor(private readonly etcdKeys: ReadonlyMap<string, string>) {}

  get mode(): string {
    if (this.lag.answers-- > 0) return this.lag.mode;
    return this.etcdKeys.get('/deis/controller/registrationMode') ?? 'enabled';
  }

  readonly api: ControllerApi = {
    isUp: () => this.#answer(() => true),
    register: (_, { username, password, email }, { token }) =>
      this.#answer(() => {
        if (!this.#mayRegister(token)) throw refused('Registration is closed.');
        if (this.users.some((user) => user.username === username)) throw refused('This field must be unique.');
        const user = { username, password, email, isAdmin: !this.users.some(({ isAdmin }) => isAdmin) };
        this.users.push(user);
        this.calls.push(`register ${username}`);
        if (this.losesReply) {
          this.losesReply = false;
          throw new ClusterError('The reply was lost.', { code: 'controllerUnavailable' });
        }
        return user;
      }),
    login: (_, username, password) =>
      this.#answer(() => {
        if (!this.users.some((user) => user.username === username && user.password === password)) throw rejected();
        return `token of ${username}`;
      }),
    isRegistrationOpen: (_, { token }) => this.#answer(() => this.#mayRegister(token)),
    cancelAccount: (_, token) =>
      this.#answer(() => {
        const { username } = this.#byToken(token);
        this.users = this.users.filter((user) => user.username !== username);
        this.calls.push(`cancel ${username}`);
      }),
    open: (node, token) => ({
      ...noController.open(node, token),
      listUsers: () =>
        this.#answer(() => {
          if (!this.#byToken(token).isAdmin) throw refused('You do not have permission to perform this action.');
          return this.users;
        }),
    }),
  };

  #mayRegister(token: string | undefined): boolean {
    const { mode } = this;
    return mode === 'enabled' || (mode === 'admin_only' && token !== undefined && this.#byToken(token).isAdmin);
  }

  async #answer<T>(answer: () => T): Promise<T> {
    await Promise.resolve();
    if (this.unavailable > 0) {
      this.unavailable -= 1;
      throw new ClusterError('The Deis controller is not running.', { code: 'controllerUnavailable' });
    }
    return answer();
  }

  #byToken(token: string | undefined): FakeUser {
    const user = this.users.find(({ username }) => token === `token of ${username}`);
    if (user === undefined) throw rejected();
    return user;
  }
}
