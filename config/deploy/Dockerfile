# From the top of a checkout: docker build -f config/deploy/Dockerfile --target server . (or --target runner)
ARG BASE=debian:bookworm-slim

FROM $BASE AS python
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates python3-venv \
    && rm -rf /var/lib/apt/lists/*
ENV PATH=/opt/assize/bin:/usr/local/bin:/usr/sbin:/usr/bin LANG=C.UTF-8 PYTHONUNBUFFERED=1

FROM python AS runner
ARG COMPILERS="default-jdk-headless g++ gcc nodejs"
# Java's package fails to install on a base without this folder.
RUN mkdir -p /usr/share/man/man1 \
    && apt-get update \
    && apt-get install -y --no-install-recommends bubblewrap libseccomp2 util-linux $COMPILERS \
    && rm -rf /var/lib/apt/lists/*
COPY requirements-agent.txt /source/
COPY runners/agent /source/agent
RUN python3 -m venv /opt/assize \
    && pip install --no-cache-dir --constraint /source/requirements-agent.txt /source/agent
ENTRYPOINT ["assize-runner"]

FROM python AS server
COPY . /source
RUN sh /source/config/deploy/install-python.sh \
    && python3.15 -m venv /opt/assize \
    && pip install --no-cache-dir --constraint /source/requirements.txt "/source[openid]" \
    && useradd --system --uid 990 --home-dir /var/lib/assize assize \
    && install -d -o assize -g assize -m 0700 /var/lib/assize
USER assize
WORKDIR /var/lib/assize
ENV ASSIZE_DATA=/var/lib/assize ASSIZE_BIND=0.0.0.0:8000
EXPOSE 8000
CMD ["sh", "-c", "assize collectstatic --noinput && exec assize serve"]
