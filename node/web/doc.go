// Package web serves the node's HTTP port.
//
//	/healthz   200 while the process lives
//	/readyz    200 while the node takes and stores commands, else 503 and the reason
//	/status    cluster.status as this node knows it, also while it starts
//	/metrics   Prometheus
//	/api       the API, and live events
//	/oidc      the login with OpenID Connect
//	/hooks     the webhooks of vendors
//	/          the web page, from the folder dist
//
// guard.go keeps pages of other sites out, and login.go asks for tokens.
//
// Start and Stop are for one caller.
package web
