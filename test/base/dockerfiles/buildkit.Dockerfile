# syntax=docker/dockerfile:1
# What other generators write, and buildah 1.39 refuses or reads in another way.
FROM private.invalid/tools AS unused

FROM --platform=$BUILDPLATFORM hello-world AS Build
ARG TARGETARCH
WORKDIR /out
COPY --link --from=ghcr.io/astral-sh/uv:latest /uv /bin/
COPY --link=true --chmod=+x start /bin/
ADD --link --chmod=644 package.json ./
COPY .npmrc* yarn.lock* ./
COPY --parents packages/*/package.json ./parents/
COPY --parents packages/./a/src ./pivot/
COPY --exclude=*.json packages/a ./excluded/
COPY . ./all/
RUN --mount=type=cache,id=pnpm,target=/store,sharing=private \
    # No secret is given.
    --mount=type=secret,id=TOKEN,env=TOKEN --mount=type=ssh \
    --mount=type=tmpfs,target=/scratch,size=1m \
    --mount=target=/src,readonly=false \
    cp /src/packages/a/src/index.js mounted
RUN --network=none n=3; echo $((1 <<n)) "$TARGETARCH" > facts
RUN cat << TEXT >> facts
# first
EXPOSE 1
TEXT
RUN uv >> facts && cat mounted >> facts && find parents pivot excluded all/Dockerfile all/.dockerignore -type f 2>/dev/null | sort >> facts
EXPOSE 9229

FROM nginx:1.27-alpine
ARG PORT=8080
COPY --from=BUILD /bin/start /bin/
RUN --mount=from=build,source=/out,target=/out mkdir /www && cp /out/facts /www/index.html
HEALTHCHECK --start-period=5s --start-interval=1s CMD true
EXPOSE ${PORT}
CMD ["start"]
