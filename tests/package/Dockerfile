# A Debian that boots with systemd, for check.sh.
FROM debian:bookworm-slim
# `systemd-analyze verify` opens the man page that the unit names, and the slim image would not unpack it.
RUN rm -f /etc/dpkg/dpkg.cfg.d/docker
RUN apt-get update && apt-get install -y --no-install-recommends adduser man-db systemd-sysv && rm -f /usr/sbin/policy-rc.d
CMD ["/sbin/init"]
