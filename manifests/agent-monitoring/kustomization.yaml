# The monitoring of the volume agent, see docs/use/volume-monitoring.md. It needs the CRDs of the Prometheus operator. Apply this directory
# with `kubectl apply -k`, or list it in the resources of an overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-monitor.yaml
  - prometheus-rule.yaml
  - discovery.yaml
configMapGenerator:
  - name: rook-clusterset-agent-dashboard
    namespace: rook-ceph
    files: [rook-clusterset-volumes.json=dashboard.json]
    options:
      disableNameSuffixHash: true
      # Grafana's sidecar finds dashboards by this label.
      labels:
        grafana_dashboard: "1"
      # Flux would replace the variables of the dashboard.
      annotations:
        kustomize.toolkit.fluxcd.io/substitute: disabled
