# The image holds two static binaries, their licences, root certificates and an empty data directory.
# `make image` prepares them on this machine; no base image is needed.
FROM scratch
COPY bin/image/erwik bin/image/erwik-shape bin/image/LICENSE bin/image/NOTICES /
COPY bin/image/etc /etc
COPY --chown=65532:65532 bin/image/data /data
ENV ERWIK_DATA=/data
USER 65532:65532
VOLUME /data
EXPOSE 8000
HEALTHCHECK --interval=5s --timeout=5s --start-period=10s --retries=3 CMD ["/erwik", "status"]
ENTRYPOINT ["/erwik"]
CMD ["serve"]
