# An image with the command and what it needs to run: podman build --tag bruit . (docs/install.md)
# An image with the agent: podman build --target agent --tag bruit-agent . (docs/agent/deployment.md)
FROM debian:12 AS build
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
# The set-up takes GCC and CMake from conda-forge.
COPY --from=mambaorg/micromamba:latest /bin/micromamba /usr/local/bin/
ENV PATH=/bruit/build/conda/bin:$PATH
COPY . /bruit
WORKDIR /bruit
RUN bash -c 'root=$PWD; source scripts/setup.bash; install_packages build package' \
 && cmake --preset release -DBUILD_TESTING=OFF \
 && cmake --build --preset release \
 && cd build/release && cpack -G DEB

FROM debian:12-slim AS agent
COPY --from=build /bruit/build/release/bruit-agent_*.deb /tmp/
# The package keeps a user that exists. Its id is fixed here, because volumes and deploy/ depend on it.
RUN groupadd --gid 10001 bruit-agent \
 && useradd --uid 10001 --gid 10001 --home-dir /var/lib/bruit-agent --shell /usr/sbin/nologin bruit-agent \
 && apt-get update && apt-get install --yes --no-install-recommends /tmp/bruit-agent_*.deb \
 && rm -rf /tmp/*.deb /var/lib/apt/lists/* \
 && install -d -m 0750 -o 10001 -g 10001 /var/lib/bruit-agent /run/bruit-agent
USER 10001:10001
EXPOSE 7400
ENTRYPOINT ["bruit-agent"]
CMD ["run", "--config", "/etc/bruit-agent/agent.toml"]

# The last stage is the default.
FROM debian:12-slim
COPY --from=build /bruit/build/release/bruit_*.deb /tmp/
RUN apt-get update && apt-get install --yes --no-install-recommends /tmp/bruit_*.deb python3 \
 && rm -rf /tmp/*.deb /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["bruit"]
