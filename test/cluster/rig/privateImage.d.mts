export const PRIVATE_IMAGE: { readonly name: string; readonly user: string; readonly password: string };
