# Belfry in a container, without root. Build it at the root of the repository:
#
#   docker build -f node/deploy/Dockerfile --build-arg COMMIT="$(git show -s --format=%h.%cs)" -t belfry .
#   docker run -d --name belfry -v belfry:/data belfry
#   docker exec belfry belfry cluster status
FROM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
# What belfry --version shows.
ARG COMMIT
RUN CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X github.com/belfryhq/belfry/cli.commit=${COMMIT}" -o /belfry ./cli/belfry

FROM python:3.13-slim
# uv installs the packages of functions. Its makers publish this wheel.
RUN pip install --no-cache-dir --only-binary :all: uv==0.12.21
ENV CACHE_DIRECTORY=/var/cache/belfry
COPY --from=build /belfry /usr/local/bin/belfry
RUN useradd --uid 10001 --user-group --no-create-home --home-dir /data belfry && install -d -o belfry -g belfry -m 0700 /data /var/cache/belfry
# By number, so that Kubernetes can see that it is not root.
USER 10001:10001
VOLUME /data
# TLS comes first, because a port with TLS logs plain HTTP as a fault. The check sends no secret, so it need not verify the certificate.
HEALTHCHECK --interval=30s --timeout=5s --start-period=60s CMD ["python3", "-c", "import http.client as h, ssl\ndef ask(c):\n c.request('GET', '/healthz')\n raise SystemExit(c.getresponse().status != 200)\ntry: ask(h.HTTPSConnection('127.0.0.1:8420', timeout=2, context=ssl._create_unverified_context()))\nexcept OSError: ask(h.HTTPConnection('127.0.0.1:8420', timeout=2))"]
ENTRYPOINT ["belfry"]
CMD ["up", "--data", "/data"]
