/** `enabled`: anyone may register. `admin_only`: administrators add users. `disabled`: no new users, not even by administrators. */
export const REGISTRATION_MODES = ['admin_only', 'enabled', 'disabled'] as const;
export type RegistrationMode = (typeof REGISTRATION_MODES)[number];
