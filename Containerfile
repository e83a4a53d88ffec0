# An image with the command and what it needs to run: podman build --tag bruit . (docs/building.md)
FROM debian:12 AS build
RUN apt-get update && apt-get install --yes --no-install-recommends git
COPY . /bruit
WORKDIR /bruit
RUN bash -c 'root=$PWD; source scripts/setup.bash; install_packages build package' \
 && cmake --preset release -DBUILD_TESTING=OFF -DBRUIT_BENCH=OFF \
 && cmake --build --preset release \
 && cd build/release && cpack -G DEB

FROM debian:12-slim
COPY --from=build /bruit/build/release/bruit_*.deb /tmp/
RUN apt-get update && apt-get install --yes --no-install-recommends /tmp/bruit_*.deb python3 \
 && rm -rf /tmp/*.deb /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["bruit"]
