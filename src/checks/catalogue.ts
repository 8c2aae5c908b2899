import { addressFamilyCheck } from './concerns/address-family.ts';
import { apiServerChecks } from './concerns/api-server.ts';
import { autoscalerChecks } from './concerns/autoscalers.ts';
import { backendChecks } from './concerns/backend.ts';
import { capacityChecks } from './concerns/capacity.ts';
import { clusterDomainChecks } from './concerns/cluster-domain.ts';
import { collectionChecks } from './concerns/collection.ts';
import { disruptionChecks } from './concerns/disruption.ts';
import { gatewayChecks } from './concerns/gateway.ts';
import { ignoredValuesCheck } from './concerns/ignored-values.ts';
import { imageChecks } from './concerns/image.ts';
import { immutableFieldCheck } from './concerns/immutable-fields.ts';
import { ingressChecks } from './concerns/ingress.ts';
import { istioChecks } from './concerns/istio.ts';
import { istioAmbientChecks } from './concerns/istio-ambient.ts';
import { istioStrictChecks } from './concerns/istio-strict.ts';
import { istioTrafficChecks } from './concerns/istio-traffic.ts';
import { leftDataCheck } from './concerns/left-data.ts';
import { limitRangeChecks } from './concerns/limit-ranges.ts';
import { linkerdChecks } from './concerns/linkerd.ts';
import { linkerdCanaryChecks } from './concerns/linkerd-canary.ts';
import { lowPortChecks } from './concerns/low-ports.ts';
import { manualChangesCheck } from './concerns/manual-changes.ts';
import { meshChecks } from './concerns/mesh.ts';
import { metricsApiChecks } from './concerns/metrics-apis.ts';
import { namespaceCheck } from './concerns/namespace.ts';
import { networkChecks } from './concerns/network.ts';
import { networkPolicyChecks } from './concerns/network-policy.ts';
import { otherScalerChecks } from './concerns/other-scalers.ts';
import { ownershipChecks } from './concerns/ownership.ts';
import { permissionCheck } from './concerns/permissions.ts';
import { podQuotaChecks } from './concerns/pod-quota.ts';
import { podSecurityChecks } from './concerns/pod-security.ts';
import { prometheusOperatorChecks } from './concerns/prometheus-operator.ts';
import { raftChecks } from './concerns/raft.ts';
import { referenceCheck } from './concerns/referenced-objects.ts';
import { releaseRecordCheck } from './concerns/release-record.ts';
import { requestChecks } from './concerns/requests.ts';
import { scalingChecks } from './concerns/scaling.ts';
import { scrapingChecks } from './concerns/scraping.ts';
import { servedHostsCheck } from './concerns/served-hosts.ts';
import { serverAddressCheck } from './concerns/server-address.ts';
import { serviceNumbersCheck } from './concerns/service-numbers.ts';
import { storageChecks } from './concerns/storage.ts';
import { storageClassCheck } from './concerns/storage-classes.ts';
import { telemetryChecks } from './concerns/telemetry.ts';
import { unitChecks } from './concerns/units.ts';
import { versionChecks } from './concerns/versions.ts';
import { verticalMaximumChecks } from './concerns/vertical-maximum.ts';
import { verticalPolicyChecks } from './concerns/vertical-policies.ts';
import { verticalScalingChecks } from './concerns/vertical-scaling.ts';
import { volumeQuotaChecks } from './concerns/volume-quota.ts';
import { volumeSizeChecks } from './concerns/volume-size.ts';
import { webhookChecks } from './concerns/webhooks.ts';
import type { Check } from './types.ts';

/** Every check, in the order of their ids. */
export const catalogue: readonly Check[] = [
  manualChangesCheck,
  ignoredValuesCheck,
  namespaceCheck,
  permissionCheck,
  releaseRecordCheck,
  ...ownershipChecks,
  immutableFieldCheck,
  serverAddressCheck,
  referenceCheck,
  storageClassCheck,
  leftDataCheck,
  servedHostsCheck,
  serviceNumbersCheck,
  addressFamilyCheck,
  ...apiServerChecks,
  ...podSecurityChecks,
  ...clusterDomainChecks,
  ...backendChecks,
  ...raftChecks,
  ...storageChecks,
  ...volumeSizeChecks,
  ...unitChecks,
  ...scalingChecks,
  ...requestChecks,
  ...autoscalerChecks,
  ...metricsApiChecks,
  ...prometheusOperatorChecks,
  ...scrapingChecks,
  ...collectionChecks,
  ...otherScalerChecks,
  ...telemetryChecks,
  ...verticalScalingChecks,
  ...verticalPolicyChecks,
  ...istioChecks,
  ...istioAmbientChecks,
  ...istioStrictChecks,
  ...istioTrafficChecks,
  ...linkerdChecks,
  ...linkerdCanaryChecks,
  ...meshChecks,
  ...networkChecks,
  ...ingressChecks,
  ...gatewayChecks,
  ...networkPolicyChecks,
  ...webhookChecks,
  ...capacityChecks,
  ...disruptionChecks,
  ...versionChecks,
  ...lowPortChecks,
  ...imageChecks,
  ...podQuotaChecks,
  ...limitRangeChecks,
  ...verticalMaximumChecks,
  ...volumeQuotaChecks,
].sort((one, other) => Number(one.id.slice(3)) - Number(other.id.slice(3)));
