# Component for an overlay of the base, see docs/operate/alerts.md. It needs the CRDs of the Prometheus operator.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service-monitor.yaml
  - prometheus-rule.yaml
  - reader.yaml
configMapGenerator:
  - name: rook-clusterset-dashboard
    namespace: rook-clusterset
    files: [rook-clusterset.json=dashboard.json]
    options:
      disableNameSuffixHash: true
      # Grafana's sidecar finds dashboards by this label.
      labels:
        grafana_dashboard: "1"
      # Flux would replace the variables of the dashboard.
      annotations:
        kustomize.toolkit.fluxcd.io/substitute: disabled
