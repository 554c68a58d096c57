export * from '../hiding/hideValues';
