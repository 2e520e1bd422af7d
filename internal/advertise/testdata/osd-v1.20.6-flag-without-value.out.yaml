# reason: malformed_deployment
