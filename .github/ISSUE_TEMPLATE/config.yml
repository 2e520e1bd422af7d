blank_issues_enabled: true
contact_links:
  - name: Troubleshooting
    url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/troubleshooting.md
    about: If a mon or OSD has no global IP, `kubectl rook-clusterset check` names the cause. This page explains its output.
  - name: Report a vulnerability
    url: https://github.com/rook-clusterset/rook-clusterset/security/advisories/new
    about: Report a vulnerability privately. Do not open a public issue for it.
