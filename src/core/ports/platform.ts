import type { PlatformTraits } from './platformTraits';

/** Makes machines a cluster that runs apps. What a platform lacks is absent, and so are its commands. */
export interface Platform extends PlatformTraits {
  // Create

  // Watch

  // Change nodes

  // Apps

  // Manage the platform itself
}
