/** The default certificate authority. package.json repeats it in the setting `deis.https.directoryUrl`, so change both. */
export const LETS_ENCRYPT_HOST = 'acme-v02.api.letsencrypt.org';

export const MAX_BUNDLE_BYTES = 32_000;

/** Every node reads their records every few seconds. */
export const MAX_OWN_CERTIFICATES = 20;

/** For a certificate that the owner has installed. */
export const EXPIRY_WARNING_DAYS = 30;
