/** Schemas and types of the API objects that we read. */
export * from './cluster.ts';
export { conditionOf, type ManagedField, objectMetadata } from './parts.ts';
export * from './pods.ts';
export * from './storage.ts';
export * from './workloads.ts';
