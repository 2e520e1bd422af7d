{{- /* Objects of the simulated kubelet: a Node, and JSON patches for the status of a pod. */ -}}

{{define "node"}}
metadata: {name: {{quote .name}}, labels: {kubernetes.io/hostname: {{quote .name}}}}
status: {
  addresses: [{type: InternalIP, address: {{quote .address}}}],
  conditions: [{type: Ready, status: "True", lastHeartbeatTime: {{quote .now}}, lastTransitionTime: {{quote .now}}}],
}
{{end}}

{{define "runs"}}
{"status": {
  "phase": "Running", "podIP": {{quote .ip}}, "podIPs": [{"ip": {{quote .ip}}}], "startTime": {{quote .now}},
  "conditions": [
    {{range $i, $type := list "PodScheduled" "Initialized" "ContainersReady" "Ready"}}{{if $i}},{{end}}
    {"type": {{quote $type}}, "status": "True", "lastTransitionTime": {{quote $.now}}}{{end}}
  ],
  "containerStatuses": [
    {{range $i, $container := .containers}}{{if $i}},{{end}}
    {"name": {{quote $container.Name}}, "ready": true, "started": true, "restartCount": 0, "image": {{quote $container.Image}}, "imageID": "",
     "state": {"running": {"startedAt": {{quote $.now}}}}}{{end}}
  ]
}}
{{end}}

{{/* The current init container runs until it has a message. All others have ended. */}}
{{define "initializes"}}
{"status": {
  "conditions": [{"type": "Ready", "status": "False", "lastTransitionTime": {{quote .started}}}],
  "initContainerStatuses": [
    {{range $i, $container := .init}}{{if $i}},{{end}}{{$current := eq $container.Name $.current}}
    {"name": {{quote $container.Name}}, "ready": false, "restartCount": 0, "image": {{quote $container.Image}}, "imageID": "",
     "state": {{if and $current (not $.message)}}{"running": {"startedAt": {{quote $.started}}}}{{else}}{"terminated": {
       "exitCode": 0, "reason": "Completed", "startedAt": {{quote $.started}}, "finishedAt": {{quote $.now}}
       {{if $current}}, "message": {{quote $.message}}{{end}}
     }}{{end}}}{{end}}
  ]
}}
{{end}}
