# Prints the log of a web shop, for COPY: `n` lines of an id, a tab and an event of about 300 bytes. Some members are common, some
# rare, and some each event's own.
BEGIN {
    for (i = 1; i <= n; i++)
        printf "%d\t{\"event\": \"e-%d\", \"time\": %d, \"kind\": \"kind %d\", \"user\": {\"id\": %d, \"country\": \"c%d\", \"plan\": \"%s\"}, \"page\": \"/shop/department-%d/item-%d\", \"tags\": [\"t%d\", \"t%d\", \"t%d\"], \"device\": {\"system\": \"s%d\", \"browser\": \"b%d\", \"mobile\": %s}, \"millis\": %d, \"status\": %d, \"agent\": \"Mozilla/5.0 (X11; Linux)\"}\n", \
            i, i, 1700000000 + i * 3, i % 10, (i * 7919) % 50021, i % 97, i % 7 ? "free" : "paid", i % 40, (i * 31) % 9973, i % 13, 20 + i % 101, 200 + i % 1009, i % 5, i % 11, i % 3 ? "true" : "false", (i * 17) % 2003, i % 50 ? 200 : 500
}
