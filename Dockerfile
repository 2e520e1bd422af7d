# For those who have a container engine; `make image` builds the same without one.
FROM --platform=$BUILDPLATFORM golang:1.27 AS build
ARG TARGETOS TARGETARCH
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH go build -trimpath \
    -ldflags "-s -w -X main.version=$(cat VERSION)" -o /rook-clusterset .
RUN hack/notices $TARGETOS/$TARGETARCH >/THIRD_PARTY_NOTICES

FROM scratch
LABEL org.opencontainers.image.title="rook-clusterset" \
      org.opencontainers.image.description="Disaster recovery between Rook Ceph clusters" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.source="https://github.com/rook-clusterset/rook-clusterset"
COPY LICENSE /LICENSE
COPY --from=build /THIRD_PARTY_NOTICES /THIRD_PARTY_NOTICES
COPY --from=build /rook-clusterset /usr/local/bin/rook-clusterset
ENV PATH=/usr/local/bin
# The user is numeric, because the kubelet can only verify runAsNonRoot for a numeric ID.
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/rook-clusterset"]
