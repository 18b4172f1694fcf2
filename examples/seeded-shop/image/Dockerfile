# One image for the database and for the shop, which is a CGI script around psql.
FROM docker.io/library/postgres:15
COPY --from=docker.io/library/busybox:1.37-musl /bin/busybox /usr/local/bin/busybox
COPY migrate.sql /shop/
COPY orders /shop/cgi-bin/
RUN chmod 755 /shop/cgi-bin/orders
