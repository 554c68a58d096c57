export * from '../hiding/hideInCause';
