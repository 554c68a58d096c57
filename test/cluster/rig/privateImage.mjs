/** The rig's second registry, which asks for a login. */
export const PRIVATE_IMAGE = {
  name: 'registry.example.com/team/site:1',
  user: 'ada',
  password: 'analytical engine',
};
